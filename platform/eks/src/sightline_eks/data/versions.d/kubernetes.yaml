version: sightline/eks-versions/v1
kubernetes:
  "1.33": {standard_support: "2026-07-29", extended_support: "2027-07-29", source: "https://endoflife.date/amazon-eks"}
  "1.34": {standard_support: "2026-12-02", extended_support: "2027-12-02", source: "https://endoflife.date/amazon-eks"}
  "1.35": {standard_support: "2027-03-27", extended_support: "2028-03-27", source: "https://endoflife.date/amazon-eks"}
  "1.36": {standard_support: "2027-08-02", extended_support: "2028-08-02", source: "https://endoflife.date/amazon-eks"}
