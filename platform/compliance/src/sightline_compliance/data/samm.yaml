id: samm
name: OWASP SAMM 2
source: >-
  The ids are those of the OWASP Software Assurance Maturity Model, version 2 (github.com/owaspsamm/core, CC BY-SA 4.0), whose text is not
  included. The wording and the relations are Sightline's (model-labelled), and do not replace the model.
provable: [I-SB-1-B, I-SB-2-A, I-SB-2-B, I-SD-1-A, I-SD-1-B, I-SD-2-B, I-SD-3-A, V-ST-1-A, O-EM-1-A, O-EM-3-A]
groups:
  G-SM: "Governance: strategy and measurement"
  G-PC: "Governance: policies and obligations"
  G-EG: "Governance: training and advice"
  D-TA: "Design: risks and threats"
  D-SR: "Design: requirements and suppliers"
  D-SA: "Design: architecture and technology"
  I-SB: "Implementation: builds and dependencies"
  I-SD: "Implementation: deployments and secrets"
  I-DM: "Implementation: security defects"
  V-AA: "Verification: architecture reviews"
  V-RT: "Verification: tests of requirements"
  V-ST: "Verification: searching for vulnerabilities"
  O-IM: "Operations: incidents"
  O-EM: "Operations: hardening and patches"
  O-OM: "Operations: data and end of life"
controls:
  G-SM-1-A:
    group: G-SM
    title: Leaders have said how much risk they accept
    declare: The statement of acceptable risk, approved by management.
    related: ["iso27001:A.5.1", "iso27001:A.5.4"]
  G-SM-1-B:
    group: G-SM
    title: The security programme has measures
    declare: Each measure, its source and how often it is taken.
    related: ["iso27001:A.5.36"]
  G-SM-2-A:
    group: G-SM
    title: A plan with a budget guides application security
    declare: The plan, its milestones and its funding.
    related: ["iso27001:A.5.1", "iso27001:A.5.4"]
  G-SM-2-B:
    group: G-SM
    title: The measures have targets
    declare: The targets, and who is told when one is missed.
    related: ["iso27001:A.5.36"]
  G-SM-3-A:
    group: G-SM
    title: The plan follows changes in the business
    declare: The last review of the plan, and what it changed.
    related: ["iso27001:A.5.35"]
  G-SM-3-B:
    group: G-SM
    title: Measurements change the plan
    declare: Decisions that were taken because of a measurement.
    related: ["iso27001:A.5.35"]
  G-PC-1-A:
    group: G-PC
    title: Written rules govern development
    declare: The policies and standards, and where developers find them.
    related: ["iso27001:A.5.1", "iso27001:A.8.25"]
  G-PC-1-B:
    group: G-PC
    title: External obligations are listed
    declare: The laws, contracts and standards that apply to each application.
    related: ["iso27001:A.5.31"]
  G-PC-2-A:
    group: G-PC
    title: Each internal rule has a test
    declare: The checklist or script that tests each rule.
    related: ["iso27001:A.5.36"]
  G-PC-2-B:
    group: G-PC
    title: Each external obligation has requirements and a test
    declare: The requirements derived from each obligation, with their tests.
    related: ["iso27001:A.5.31", "iso27001:A.8.26"]
  G-PC-3-A:
    group: G-PC
    title: Adherence to internal rules is reported regularly
    declare: Recent reports for each application, and who received them.
    related: ["iso27001:A.5.36"]
  G-PC-3-B:
    group: G-PC
    title: Adherence to external obligations is reported regularly
    declare: Recent reports for each obligation, and the plans to close gaps.
    related: ["iso27001:A.5.36", "iso27001:A.5.35"]
  G-EG-1-A:
    group: G-EG
    title: Everybody in development learns the basics of security
    declare: The course, and records of completion.
    related: ["iso27001:A.6.3"]
  G-EG-1-B:
    group: G-EG
    title: Each team has a contact for security
    declare: The contact of each team, and the time that they are given.
    related: ["iso27001:A.5.2"]
  G-EG-2-A:
    group: G-EG
    title: Training fits each role and technology
    declare: The courses for each role, and records of completion.
    related: ["iso27001:A.6.3"]
  G-EG-2-B:
    group: G-EG
    title: A central group advises the teams
    declare: The group's charter, members and recent work.
    related: ["iso27001:A.5.2"]
  G-EG-3-A:
    group: G-EG
    title: Knowledge is tested against in-house material
    declare: The material, and the results of assessments.
    related: ["iso27001:A.6.3"]
  G-EG-3-B:
    group: G-EG
    title: People share security knowledge across teams
    declare: The forum, and its recent activity.
    related: ["iso27001:A.5.6", "iso27001:A.6.3"]
  D-TA-1-A:
    group: D-TA
    title: Each application has a risk rating
    declare: The rating of each application, and the method.
    related: ["iso27001:A.5.8", "iso27001:A.5.12"]
  D-TA-1-B:
    group: D-TA
    title: Teams think through threats to risky applications
    declare: Notes or diagrams of recent threat modelling.
    related: ["iso27001:A.5.8", "iso27001:A.8.27"]
  D-TA-2-A:
    group: D-TA
    title: Risk ratings are kept in one register
    declare: The register, covering all applications.
    related: ["iso27001:A.5.9"]
  D-TA-2-B:
    group: D-TA
    title: Threat modelling follows one method
    declare: The method, and models that followed it.
    related: ["iso27001:A.8.27", "iso27001:A.8.25"]
  D-TA-3-A:
    group: D-TA
    title: Risk ratings are revisited
    declare: The date and outcome of each rating's last review.
    related: ["iso27001:A.5.8"]
  D-TA-3-B:
    group: D-TA
    title: Threat modelling is itself reviewed and supported by tools
    declare: Changes to the method, and the tools in use.
    related: ["iso27001:A.5.7", "iso27001:A.8.27"]
  D-SR-1-A:
    group: D-SR
    title: Features come with security requirements
    declare: Requirements written for recent features.
    related: ["iso27001:A.8.26"]
  D-SR-1-B:
    group: D-SR
    title: Suppliers are assessed before they are used
    declare: Recent assessments of suppliers.
    related: ["iso27001:A.5.19"]
  D-SR-2-A:
    group: D-SR
    title: Requirements have one form and known sources
    declare: The template, and requirements traced to policies and past defects.
    related: ["iso27001:A.8.26"]
  D-SR-2-B:
    group: D-SR
    title: Contracts say what suppliers do for security
    declare: The security clauses of current contracts.
    related: ["iso27001:A.5.20", "iso27001:A.8.30"]
  D-SR-3-A:
    group: D-SR
    title: Teams draw on a shared catalogue of requirements
    declare: The catalogue, and projects that use it.
    related: ["iso27001:A.8.26"]
  D-SR-3-B:
    group: D-SR
    title: Suppliers work to the same practices as in-house teams
    declare: Evidence of suppliers' practices, or compensating controls.
    related: ["iso27001:A.5.22", "iso27001:A.8.30"]
  D-SA-1-A:
    group: D-SA
    title: Designers use a list of security principles
    declare: The list, and designs that were checked against it.
    related: ["iso27001:A.8.27"]
  D-SA-1-B:
    group: D-SA
    title: The technologies in use are known and assessed
    declare: The technologies of each application, with their risks.
    related: ["iso27001:A.5.9"]
  D-SA-2-A:
    group: D-SA
    title: Shared security services and patterns are on offer
    declare: The services and patterns, and who uses them.
    related: ["iso27001:A.8.27"]
  D-SA-2-B:
    group: D-SA
    title: There is a list of recommended technologies
    declare: The list, and its last review.
    related: ["iso27001:A.8.27", "iso27001:A.8.19"]
  D-SA-3-A:
    group: D-SA
    title: Approved blueprints exist and are maintained
    declare: The blueprints, and applications built on them.
    related: ["iso27001:A.8.27"]
  D-SA-3-B:
    group: D-SA
    title: Technologies outside the list are detected
    declare: How departures are found, and what was done about them.
    related: ["iso27001:A.8.19", "iso27001:A.5.36"]
  I-SB-1-A:
    group: I-SB
    title: The build is written down and repeatable
    declare: The definition of the build, and how its tools and outputs are kept intact.
    related: ["iso27001:A.8.25"]
  I-SB-1-B:
    group: I-SB
    title: Each application has a bill of materials
    declare: The bill of materials of each application in production.
    related: ["iso27001:A.5.9", "iso27001:A.5.21"]
  I-SB-2-A:
    group: I-SB
    title: Builds run unattended on hardened tools
    declare: The pipeline, its credentials and its security checks.
    related: ["iso27001:A.8.25", "iso27001:A.8.4"]
  I-SB-2-B:
    group: I-SB
    title: Dependencies are held to criteria
    declare: The criteria (vulnerabilities, licences, age), and how breaches are handled.
    related: ["iso27001:A.5.21", "iso27001:A.8.8", "iso27001:A.5.32"]
  I-SB-3-A:
    group: I-SB
    title: A build that fails a security check stops
    declare: What the mandatory checks test, the severity at which they fail, and approved exceptions.
    related: ["iso27001:A.8.29", "iso27001:A.8.32"]
  I-SB-3-B:
    group: I-SB
    title: Dependencies are examined like in-house code, and bad ones stop the build
    declare: Analyses of dependencies, and findings reported to their authors.
    related: ["iso27001:A.5.21", "iso27001:A.8.8"]
  I-SD-1-A:
    group: I-SD
    title: Deployment is written down and limited to authorised people
    declare: The procedure, and who may deploy to production.
    related: ["iso27001:A.8.32", "iso27001:A.8.19", "iso27001:A.8.31"]
  I-SD-1-B:
    group: I-SD
    title: Production secrets are kept out of code and from developers
    declare: Where production secrets are stored, and who can read them.
    related: ["iso27001:A.5.17", "iso27001:A.8.24"]
  I-SD-2-A:
    group: I-SD
    title: Deployments run unattended, with security checks
    declare: The pipeline of each stage, its checks and its log.
    related: ["iso27001:A.8.32", "iso27001:A.8.29"]
  I-SD-2-B:
    group: I-SD
    title: Secrets reach applications from a store, at deployment
    declare: How secrets are delivered, and how code is searched for them.
    related: ["iso27001:A.5.17", "iso27001:A.8.24"]
  I-SD-3-A:
    group: I-SD
    title: Signatures are verified before software is deployed
    declare: Where signatures are verified, and what happens on failure.
    related: ["iso27001:A.8.19", "iso27001:A.5.21"]
  I-SD-3-B:
    group: I-SD
    title: Secrets are generated, rotated and audited
    declare: How each kind of secret is generated and how often it is replaced, and the log of access.
    related: ["iso27001:A.5.17", "iso27001:A.8.24"]
  I-DM-1-A:
    group: I-DM
    title: Security defects are recorded in known places
    declare: The tracker of defects from all sources, such as tests and outsiders' reports, and who can see it.
    related: ["iso27001:A.8.8"]
  I-DM-1-B:
    group: I-DM
    title: Defects are counted to find easy improvements
    declare: Recent counts, and the actions taken.
    related: ["iso27001:A.5.27"]
  I-DM-2-A:
    group: I-DM
    title: Defects have a severity and a deadline
    declare: The one scale of severities for all defects, the time allowed for each, and reports on meeting it.
    related: ["iso27001:A.8.8"]
  I-DM-2-B:
    group: I-DM
    title: Time to find and to fix is measured across teams
    declare: The measures, and the reports to management.
    related: ["iso27001:A.5.27"]
  I-DM-3-A:
    group: I-DM
    title: Missed deadlines are detected and escalated
    declare: Overdue defects of every kind, and how each was escalated.
    related: ["iso27001:A.8.8"]
  I-DM-3-B:
    group: I-DM
    title: Defect data steers the security programme
    declare: Decisions that were based on defect data.
    related: ["iso27001:A.5.27"]
  V-AA-1-A:
    group: V-AA
    title: The architecture is checked for basic safeguards
    declare: The components, and the safeguards found in each.
    related: ["iso27001:A.8.27"]
  V-AA-1-B:
    group: V-AA
    title: The architecture is checked against common threats
    declare: Notes of the last review, and its findings.
    related: ["iso27001:A.8.27"]
  V-AA-2-A:
    group: V-AA
    title: Every interface is checked against the requirements
    declare: The result for each interface.
    related: ["iso27001:A.8.27", "iso27001:A.8.26"]
  V-AA-2-B:
    group: V-AA
    title: Every modelled threat is traced to a safeguard
    declare: Each threat, with the safeguard that answers it.
    related: ["iso27001:A.8.27"]
  V-AA-3-A:
    group: V-AA
    title: Safeguards are judged on how well they work
    declare: The last evaluation of the safeguards, and its findings.
    related: ["iso27001:A.5.35", "iso27001:A.8.27"]
  V-AA-3-B:
    group: V-AA
    title: Reviews improve the blueprints
    declare: Changes to blueprints that came from reviews.
    related: ["iso27001:A.8.27", "iso27001:A.5.27"]
  V-RT-1-A:
    group: V-RT
    title: Tests show that the standard safeguards work
    declare: Results of tests of authentication, authorisation and input handling.
    related: ["iso27001:A.8.29"]
  V-RT-1-B:
    group: V-RT
    title: Inputs are fuzzed
    declare: The fuzzed interfaces, and what was done about crashes.
    related: ["iso27001:A.8.29"]
  V-RT-2-A:
    group: V-RT
    title: Each security requirement has a test
    declare: The tests of each requirement, and their results.
    related: ["iso27001:A.8.29", "iso27001:A.8.26"]
  V-RT-2-B:
    group: V-RT
    title: Tests try to misuse features
    declare: The cases of misuse, and their results.
    related: ["iso27001:A.8.29"]
  V-RT-3-A:
    group: V-RT
    title: Fixed security defects have regression tests
    declare: The test of each fixed defect, and where it runs.
    related: ["iso27001:A.8.29"]
  V-RT-3-B:
    group: V-RT
    title: The application is tested under overload
    declare: Results of tests of overload and denial of service.
    related: ["iso27001:A.8.6", "iso27001:A.8.29"]
  V-ST-1-A:
    group: V-ST
    title: Tools search the application for vulnerabilities
    declare: The static and dynamic tools, and their recent results.
    related: ["iso27001:A.8.29", "iso27001:A.8.28"]
  V-ST-1-B:
    group: V-ST
    title: People examine the riskiest components
    declare: The components, and records of their reviews.
    related: ["iso27001:A.8.29", "iso27001:A.8.28"]
  V-ST-2-A:
    group: V-ST
    title: Security tools are tuned to the application
    declare: Custom rules, and the record of false positives.
    related: ["iso27001:A.8.29"]
  V-ST-2-B:
    group: V-ST
    title: Penetration tests are carried out
    declare: The last report, and the state of its findings.
    related: ["iso27001:A.8.29", "iso27001:A.8.8"]
  V-ST-3-A:
    group: V-ST
    title: Security tests run in the pipeline
    declare: Where in the build and the deployment each tool runs, and how its results reach the tracker of defects.
    related: ["iso27001:A.8.29", "iso27001:A.8.25"]
  V-ST-3-B:
    group: V-ST
    title: Security testing accompanies all development and improves it
    declare: How results of tests changed training, rules and tools.
    related: ["iso27001:A.8.29", "iso27001:A.8.25"]
  O-IM-1-A:
    group: O-IM
    title: Somebody looks at logs for signs of attack
    declare: Who examines which logs, and how often.
    related: ["iso27001:A.8.15", "iso27001:A.8.16"]
  O-IM-1-B:
    group: O-IM
    title: It is known who responds to an incident
    declare: The responders to security incidents, how they are reached, and the record of incidents.
    related: ["iso27001:A.5.24"]
  O-IM-2-A:
    group: O-IM
    title: Detection is automated and documented
    declare: The detection rules, their owner and their runbooks.
    related: ["iso27001:A.8.16", "iso27001:A.5.25"]
  O-IM-2-B:
    group: O-IM
    title: Responders follow a practised procedure
    declare: The playbooks, exercises and reviews of incidents.
    related: ["iso27001:A.5.26", "iso27001:A.5.24", "iso27001:A.5.27"]
  O-IM-3-A:
    group: O-IM
    title: Detection is reviewed and improved
    declare: Changes to detection that came from incidents and exercises.
    related: ["iso27001:A.8.16", "iso27001:A.5.27"]
  O-IM-3-B:
    group: O-IM
    title: A dedicated team responds at all times
    declare: The team's schedule, training and exercises.
    related: ["iso27001:A.5.24", "iso27001:A.5.26"]
  O-EM-1-A:
    group: O-EM
    title: The main components are hardened
    declare: The settings that were hardened, and the guidance used.
    related: ["iso27001:A.8.9"]
  O-EM-1-B:
    group: O-EM
    title: Components get patches
    declare: How vulnerable components are found, also in images and operating systems, and recent updates.
    related: ["iso27001:A.8.8"]
  O-EM-2-A:
    group: O-EM
    title: Hardening follows a baseline with an owner
    declare: The baseline of each kind of component, and its owner.
    related: ["iso27001:A.8.9"]
  O-EM-2-B:
    group: O-EM
    title: Patches follow a schedule across the stack
    declare: The schedule, and records of keeping to it.
    related: ["iso27001:A.8.8", "iso27001:A.8.32"]
  O-EM-3-A:
    group: O-EM
    title: Departures from the baseline are detected
    declare: Recent comparisons with the baseline, and the defects raised.
    dispensable: [vault-drift]
    related: ["iso27001:A.8.9", "iso27001:A.5.36"]
  O-EM-3-B:
    group: O-EM
    title: Missing patches are tracked as defects
    declare: The sources of advisories, the patch level of each component, and that missing patches are applied in time.
    related: ["iso27001:A.8.8", "iso27001:A.5.7"]
  O-OM-1-A:
    group: O-OM
    title: Sensitive data is known and kept in production
    declare: The data that each application holds, and how it is protected.
    related: ["iso27001:A.5.12", "iso27001:A.8.33", "iso27001:A.5.34"]
  O-OM-1-B:
    group: O-OM
    title: Unused applications are found and switched off
    declare: The last search for unused systems, and its outcome.
    related: ["iso27001:A.5.9"]
  O-OM-2-A:
    group: O-OM
    title: Data is catalogued and has rules for handling
    declare: The catalogue, with classes and retention periods.
    related: ["iso27001:A.5.12", "iso27001:A.5.9", "iso27001:A.5.33"]
  O-OM-2-B:
    group: O-OM
    title: Systems and old dependencies are retired by a procedure
    declare: The procedure, and records of its use.
    related: ["iso27001:A.8.10", "iso27001:A.5.9"]
  O-OM-3-A:
    group: O-OM
    title: Breaches of the data rules are detected
    declare: The monitoring of data, and audits of backups and deletion.
    related: ["iso27001:A.8.12", "iso27001:A.5.34"]
  O-OM-3-B:
    group: O-OM
    title: The end of support of each component is planned for
    declare: The dates of end of support of all software and infrastructure, and plans for migration.
    related: ["iso27001:A.8.8", "iso27001:A.5.9"]
