signed: false
