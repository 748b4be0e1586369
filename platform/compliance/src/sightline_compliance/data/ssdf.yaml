id: ssdf
name: NIST SSDF 1.1
source: >-
  The ids are those of NIST SP 800-218, Secure Software Development Framework, version 1.1, a work of the US government.
  The wording and the relations are Sightline's (model-labelled), and do not replace the publication.
provable: [PO.4.1, PO.5.1, PS.3.2, PW.4.4, PW.7.1, PW.7.2, RV.1.1, RV.1.2]
groups:
  PO.1: Security requirements
  PO.2: Roles and training
  PO.3: Toolchains
  PO.4: Criteria for security checks
  PO.5: Development environments
  PS.1: Access to code
  PS.2: Integrity of releases
  PS.3: Release archive
  PW.1: Secure design
  PW.2: Design review
  PW.4: Reused components
  PW.5: Secure coding
  PW.6: Build settings
  PW.7: Code review and analysis
  PW.8: Security testing
  PW.9: Secure defaults
  RV.1: Finding vulnerabilities
  RV.2: Fixing vulnerabilities
  RV.3: Root causes
controls:
  PO.1.1:
    group: PO.1
    title: Development systems and processes have written security requirements
    declare: The requirements for repositories, build systems and workstations, and their last review.
    related: ["iso27001:A.5.1", "iso27001:A.5.31", "iso27001:A.8.25", "samm:G-PC-1-A", "samm:G-PC-1-B"]
  PO.1.2:
    group: PO.1
    title: The software has written security requirements
    declare: The requirements that every product must meet, and their last review.
    related: ["iso27001:A.8.26", "iso27001:A.5.8", "samm:D-SR-1-A", "samm:D-SR-2-A"]
  PO.1.3:
    group: PO.1
    title: Suppliers of components know the requirements
    declare: The security clauses in contracts with suppliers of components.
    related: ["iso27001:A.5.19", "iso27001:A.5.20", "iso27001:A.8.30", "samm:D-SR-2-B"]
  PO.2.1:
    group: PO.2
    title: Every part of development has somebody responsible
    declare: Who answers for security in each phase, and when the roles were last reviewed.
    related: ["iso27001:A.5.2", "iso27001:A.5.3", "samm:G-EG-1-B"]
  PO.2.2:
    group: PO.2
    title: People are trained for their roles
    declare: The training plan for each role, and records of completion.
    related: ["iso27001:A.6.3", "samm:G-EG-1-A", "samm:G-EG-2-A"]
  PO.2.3:
    group: PO.2
    title: Management backs secure development
    declare: Management's signed commitment, and how staff were told of it.
    related: ["iso27001:A.5.4", "iso27001:A.5.1", "samm:G-SM-2-A"]
  PO.3.1:
    group: PO.3
    title: The security tools of each toolchain are specified
    declare: Which tools each pipeline must run, the risk that each addresses, and how they work together.
    related: ["iso27001:A.8.25", "samm:I-SB-2-A", "samm:V-ST-3-A"]
  PO.3.2:
    group: PO.3
    title: Toolchains are operated securely
    declare: How build tools are hardened, updated and monitored.
    related: ["iso27001:A.8.9", "iso27001:A.8.25", "samm:I-SB-1-A", "samm:I-SB-2-A"]
  PO.3.3:
    group: PO.3
    title: Tools leave records of what they did
    declare: Which records each tool produces, not only the build, and how long they are kept.
    related: ["iso27001:A.5.33", "iso27001:A.8.15", "samm:I-SB-2-A"]
  PO.4.1:
    group: PO.4
    title: Security checks have criteria that are tracked
    declare: The criteria that a release must meet, and approved exceptions.
    related: ["iso27001:A.8.29", "iso27001:A.5.36", "samm:I-SB-3-A", "samm:G-SM-1-B"]
  PO.4.2:
    group: PO.4
    title: The data behind the criteria is collected and protected
    declare: How results are collected, and who can change or delete them.
    related: ["iso27001:A.5.33", "samm:G-PC-3-A"]
  PO.5.1:
    group: PO.5
    title: Development, build and production are separated and protected
    declare: The environments, the boundaries between them, and who can enter each.
    related: ["iso27001:A.8.31", "iso27001:A.8.22", "iso27001:A.8.5", "samm:I-SD-1-A"]
  PO.5.2:
    group: PO.5
    title: Developers' devices are hardened
    declare: The baseline for workstations, and a report of which devices meet it.
    related: ["iso27001:A.8.1", "iso27001:A.8.7", "samm:O-EM-2-A"]
  PS.1.1:
    group: PS.1
    title: Only authorised people and tools can reach or change code
    declare: Who can read and write each repository and registry, and the last access review.
    related: ["iso27001:A.8.4", "iso27001:A.8.2", "iso27001:A.5.18", "samm:I-SD-1-B"]
  PS.2.1:
    group: PS.2
    title: Customers can verify a release
    declare: Where signatures and checksums are published, with instructions for verifying them.
    related: ["iso27001:A.8.24", "iso27001:A.5.21", "samm:I-SD-3-A"]
  PS.3.1:
    group: PS.3
    title: Each release is archived with what verifies it
    declare: That every release is kept, where and for how long, and who can alter it.
    related: ["iso27001:A.5.33", "iso27001:A.8.13"]
  PS.3.2:
    group: PS.3
    title: The origin of every component of a release is recorded
    declare: How bills of materials and provenance are kept and shared.
    related: ["iso27001:A.5.9", "iso27001:A.5.21", "samm:I-SB-1-B"]
  PW.1.1:
    group: PW.1
    title: Threats to the software are modelled
    declare: The current threat model of each product, with its date and participants.
    related: ["iso27001:A.5.8", "iso27001:A.8.27", "samm:D-TA-1-B", "samm:D-TA-2-B"]
  PW.1.2:
    group: PW.1
    title: Requirements, risks and design decisions are tracked
    declare: The register of risks and decisions, with approved exceptions.
    related: ["iso27001:A.8.26", "iso27001:A.5.8", "samm:D-SR-2-A", "samm:D-TA-2-A"]
  PW.1.3:
    group: PW.1
    title: The software uses standard security services
    declare: Which shared services provide identity, logging and secrets to each product.
    related: ["iso27001:A.8.27", "iso27001:A.8.5", "samm:D-SA-2-A"]
  PW.2.1:
    group: PW.2
    title: Designs are reviewed independently
    declare: Reviews by people or tools that had no part in the design, and what came of them.
    related: ["iso27001:A.8.27", "samm:V-AA-1-A", "samm:V-AA-2-A"]
  PW.4.1:
    group: PW.4
    title: Third-party components are chosen and maintained with care
    declare: How components are approved, where they come from, and how they are updated.
    related: ["iso27001:A.5.21", "iso27001:A.8.19", "samm:I-SB-2-B", "samm:D-SA-2-B"]
  PW.4.2:
    group: PW.4
    title: Shared in-house components are developed securely
    declare: The internal libraries, their owners, and the process that they follow.
    related: ["iso27001:A.8.28", "samm:D-SA-2-A"]
  PW.4.4:
    group: PW.4
    title: Third-party components keep meeting the requirements
    declare: How components are checked for vulnerabilities, integrity and end of life.
    dispensable: [image-admission]
    related: ["iso27001:A.5.21", "iso27001:A.5.22", "iso27001:A.8.8", "iso27001:A.5.32", "samm:I-SB-2-B", "samm:I-SB-3-B", "samm:O-OM-3-B"]
  PW.5.1:
    group: PW.5
    title: Code follows secure coding rules
    declare: The coding rules for each language, and how they are enforced on all code.
    related: ["iso27001:A.8.28", "samm:G-EG-3-A"]
  PW.6.1:
    group: PW.6
    title: Build tools are current and able to harden the product
    declare: That compilers, interpreters and build tools are up to date and offer hardening, and how their versions are controlled.
    related: ["iso27001:A.8.25", "iso27001:A.8.19", "samm:I-SB-1-A"]
  PW.6.2:
    group: PW.6
    title: Builds use the approved settings
    declare: The approved compiler and build settings, and how builds are held to them.
    related: ["iso27001:A.8.9", "iso27001:A.8.28", "samm:I-SB-1-A", "samm:I-SB-3-A"]
  PW.7.1:
    group: PW.7
    title: It is decided which code is reviewed or analysed
    declare: The rule that says when code needs a review, an analysis or both.
    related: ["iso27001:A.8.28", "iso27001:A.8.25", "samm:V-ST-1-A"]
  PW.7.2:
    group: PW.7
    title: Code is reviewed or analysed, and findings are triaged
    declare: Records of reviews and analyses, and the decision on each finding.
    related: ["iso27001:A.8.28", "iso27001:A.8.29", "iso27001:A.8.32", "samm:V-ST-1-A", "samm:V-ST-1-B"]
  PW.8.1:
    group: PW.8
    title: It is decided which security tests are run
    declare: The rule that says which kinds of test each product needs.
    related: ["iso27001:A.8.29", "samm:V-RT-1-A"]
  PW.8.2:
    group: PW.8
    title: Security tests are run, and findings are triaged
    declare: Test plans and results, and the decision on each finding.
    related: ["iso27001:A.8.29", "samm:V-RT-1-A", "samm:V-RT-1-B", "samm:V-RT-2-A", "samm:V-ST-2-B"]
  PW.9.1:
    group: PW.9
    title: Secure default settings are defined
    declare: The baseline of settings that affect security, with the reason for each.
    related: ["iso27001:A.8.9", "samm:O-EM-2-A"]
  PW.9.2:
    group: PW.9
    title: The defaults are applied and documented
    declare: The shipped defaults, and the administrators' guide to them.
    related: ["iso27001:A.8.9", "iso27001:A.5.37", "samm:O-EM-1-A", "samm:O-EM-3-A"]
  RV.1.1:
    group: RV.1
    title: Reports of vulnerabilities are collected and investigated
    declare: The sources that are watched, and how reports were followed up.
    related: ["iso27001:A.8.8", "iso27001:A.5.7", "iso27001:A.5.6", "samm:I-SB-2-B", "samm:O-EM-3-B"]
  RV.1.2:
    group: RV.1
    title: Released code is searched for new vulnerabilities
    declare: The schedule and results of analyses and tests of supported releases.
    related: ["iso27001:A.8.8", "iso27001:A.8.29", "samm:V-ST-1-A", "samm:V-ST-3-B"]
  RV.1.3:
    group: RV.1
    title: There is a policy for disclosing and fixing vulnerabilities
    declare: The published policy, the people who handle reports, and their playbook.
    related: ["iso27001:A.8.8", "iso27001:A.6.8", "iso27001:A.5.24", "samm:O-IM-1-B", "samm:I-DM-1-A"]
  RV.2.1:
    group: RV.2
    title: The risk of each vulnerability is assessed
    declare: The severity and exploitability recorded for each vulnerability, also for those in the product's own code.
    related: ["iso27001:A.8.8", "iso27001:A.5.25", "samm:I-DM-2-A"]
  RV.2.2:
    group: RV.2
    title: Each vulnerability gets a response in time
    declare: Fixes, mitigations and accepted risks with their dates, also for the product's own code, and advisories sent.
    related: ["iso27001:A.8.8", "iso27001:A.5.26", "samm:I-DM-3-A", "samm:O-EM-2-B"]
  RV.3.1:
    group: RV.3
    title: The root cause of each vulnerability is found
    declare: The root causes recorded for recent vulnerabilities.
    related: ["iso27001:A.5.27", "samm:I-DM-1-B"]
  RV.3.2:
    group: RV.3
    title: Root causes are studied for patterns
    declare: The last analysis of causes over time, and its conclusions.
    related: ["iso27001:A.5.27", "samm:I-DM-2-B"]
  RV.3.3:
    group: RV.3
    title: Similar vulnerabilities are sought and removed
    declare: Searches for variants of recent vulnerabilities, and what they found.
    related: ["iso27001:A.8.8", "iso27001:A.5.27", "samm:V-RT-3-A"]
  RV.3.4:
    group: RV.3
    title: The process changes so that causes do not recur
    declare: Changes to the development process that came from root causes.
    related: ["iso27001:A.5.27", "iso27001:A.8.25", "samm:I-DM-3-B"]
