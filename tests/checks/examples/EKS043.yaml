region: eu-north-1
budget: {monthly_usd: 1300}
