summary: {verificationResult: FAILED}
