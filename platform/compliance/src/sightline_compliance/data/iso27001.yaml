id: iso27001
name: ISO/IEC 27001:2022, Annex A
source: >-
  The numbers of the controls are those of ISO/IEC 27001:2022, which is copyrighted by ISO and IEC. Titles, descriptions and
  relations are Sightline's own, written by a model; they do not replace the standard, which an audit needs.
provable: [A.5.3, A.8.3, A.8.8, A.8.9, A.8.16, A.8.17, A.8.18, A.8.19, A.8.20, A.8.22, A.8.31, A.8.32]
groups:
  A.5: Organisation
  A.6: Staff
  A.7: Sites and hardware
  A.8: Technology
controls:
  A.5.1:
    group: A.5
    title: Approved and current security policies
    declare: The policy and its topic policies, management's approval, how staff learned of them, and the last review.
    related: ["ssdf:PO.1.1", "ssdf:PO.1.2", "ssdf:PO.2.3", "samm:G-PC-1-A", "samm:G-SM-2-A"]
  A.5.2:
    group: A.5
    title: Every security duty has an owner
    declare: The security roles, who holds each, and what each answers for.
    related: ["ssdf:PO.2.1", "samm:G-EG-1-B", "samm:G-EG-2-B"]
  A.5.3:
    group: A.5
    title: Conflicting duties are held by different people
    declare: Which duties conflict, who holds them, and what compensates where they cannot be split.
    related: ["ssdf:PO.2.1", "ssdf:PW.2.1"]
  A.5.4:
    group: A.5
    title: Managers hold staff to the security rules
    declare: How managers brief staff on the rules, fund the work and follow up.
    related: ["ssdf:PO.2.3", "samm:G-SM-3-A"]
  A.5.5:
    group: A.5
    title: Known routes to regulators and the police
    declare: Which authority is told of what, by whom and by when.
    related: ["samm:O-OM-3-A"]
  A.5.6:
    group: A.5
    title: Ties to security communities
    declare: Memberships, mailing lists and forums, and who follows each.
    related: ["ssdf:RV.1.1", "samm:G-EG-3-B"]
  A.5.7:
    group: A.5
    title: Knowledge of current threats is gathered and used
    declare: The sources, and a recent case in which one changed a defence.
    related: ["ssdf:RV.1.1", "samm:D-TA-3-B"]
  A.5.8:
    group: A.5
    title: Projects plan for security
    declare: The security steps of the project method, and a recent project that took them.
    related: ["ssdf:PO.4.1", "ssdf:PW.1.2", "samm:D-TA-1-A"]
  A.5.9:
    group: A.5
    title: Assets are listed, with owners
    declare: The register of data, systems and devices, with owners and its last reconciliation.
    related: ["ssdf:PS.3.2", "samm:I-SB-1-B", "samm:D-TA-2-A", "samm:O-OM-2-A"]
  A.5.10:
    group: A.5
    title: Rules for using data and equipment
    declare: The rules, and staff's acknowledgement of them.
    related: ["samm:G-PC-1-A"]
  A.5.11:
    group: A.5
    title: Leavers hand back what they were given
    declare: The leavers' checklist, and completed examples.
    unrelated: The other frameworks do not cover employment.
  A.5.12:
    group: A.5
    title: Data is graded by sensitivity
    declare: The grades, their criteria, and the grade of each major data set.
    related: ["samm:O-OM-1-A", "samm:O-OM-2-A", "samm:D-TA-1-A"]
  A.5.13:
    group: A.5
    title: Data is marked with its grade
    declare: How documents and data stores are marked, with examples.
    related: ["samm:O-OM-2-A"]
  A.5.14:
    group: A.5
    title: Data is protected when it is sent
    declare: The rules and agreements for sending data, inside and outside, and the channels that are allowed.
    related: ["samm:O-OM-1-A"]
  A.5.15:
    group: A.5
    title: Rules decide who gets access
    declare: The rules for physical and logical access, and the business needs behind them.
    related: ["ssdf:PS.1.1", "ssdf:PO.5.1"]
  A.5.16:
    group: A.5
    title: Each identity is known from creation to removal
    declare: How identities of people and machines are created, tied to one holder and removed.
    related: ["ssdf:PO.5.1"]
  A.5.17:
    group: A.5
    title: Passwords, keys and tokens are issued and kept safely
    declare: How people's passwords and other credentials are issued, stored, rotated and revoked, and what users are told.
    related: ["samm:I-SD-1-B", "samm:I-SD-2-B", "samm:I-SD-3-B"]
  A.5.18:
    group: A.5
    title: Permissions are approved, reviewed and withdrawn
    declare: Approvals of permissions, the last review, and removals after moves and departures.
    related: ["ssdf:PS.1.1"]
  A.5.19:
    group: A.5
    title: Risks from suppliers are managed
    declare: The list of suppliers, with the risk assessment of each.
    related: ["ssdf:PO.1.3", "ssdf:PW.4.4", "samm:D-SR-1-B"]
  A.5.20:
    group: A.5
    title: Contracts bind suppliers to security terms
    declare: The security clauses in the contracts of the main suppliers.
    related: ["ssdf:PO.1.3", "samm:D-SR-2-B"]
  A.5.21:
    group: A.5
    title: Risks from third-party technology are managed
    declare: What is required of software and service suppliers and of their own suppliers, and how it is verified.
    related: ["ssdf:PO.1.3", "ssdf:PS.3.2", "ssdf:PW.4.1", "ssdf:PW.4.4", "samm:I-SB-1-B", "samm:I-SB-2-B", "samm:D-SR-3-B"]
  A.5.22:
    group: A.5
    title: Suppliers are watched while they deliver
    declare: Reviews of suppliers' reports, incidents and changes.
    related: ["ssdf:PW.4.4", "samm:D-SR-3-B"]
  A.5.23:
    group: A.5
    title: Cloud services are chosen, run and left safely
    declare: The rules for cloud services, the split of duties with each provider, and the exit plan.
    related: ["ssdf:PO.5.1", "samm:D-SR-1-B", "samm:O-EM-2-A"]
  A.5.24:
    group: A.5
    title: Incident handling is prepared
    declare: The incident plan, its roles and contacts, and the last exercise.
    related: ["ssdf:RV.1.3", "samm:O-IM-1-B", "samm:O-IM-2-B", "samm:O-IM-3-B"]
  A.5.25:
    group: A.5
    title: Security events are triaged
    declare: The criteria that make an event an incident, and recent decisions, also on what people and other tools reported.
    related: ["ssdf:RV.2.1", "samm:O-IM-1-A", "samm:O-IM-2-A"]
  A.5.26:
    group: A.5
    title: Incidents are handled by the plan
    declare: Records of recent security incidents, which show that the plan was followed to contain, report and close each.
    related: ["ssdf:RV.2.2", "samm:O-IM-2-B", "samm:O-OM-3-A"]
  A.5.27:
    group: A.5
    title: Incidents lead to improvements
    declare: Post-incident reviews, and the state of their actions.
    related: ["ssdf:RV.3.1", "ssdf:RV.3.2", "ssdf:RV.3.4", "samm:O-IM-3-A", "samm:O-IM-3-B"]
  A.5.28:
    group: A.5
    title: Forensic material is preserved
    declare: The procedure for securing material about an incident, with its chain of custody.
    related: ["samm:O-IM-2-B"]
  A.5.29:
    group: A.5
    title: Security holds in a crisis
    declare: Which safeguards stay in force during an outage or crisis, and what replaces the others.
    unrelated: The other frameworks do not cover business continuity.
  A.5.30:
    group: A.5
    title: Systems can be recovered in the time the business needs
    declare: Recovery objectives and plans for every system that the business needs, and results of their tests.
    unrelated: The other frameworks do not cover business continuity.
  A.5.31:
    group: A.5
    title: Obligations from law and contracts are known
    declare: The register of obligations, with owners and its last review.
    related: ["ssdf:PO.1.1", "ssdf:PO.1.2", "samm:G-PC-1-B", "samm:G-PC-2-B"]
  A.5.32:
    group: A.5
    title: Licences and copyright are respected
    declare: The register of licences, also of bought software and content, how their terms are met, and the rules for using others' work.
    related: ["ssdf:PW.4.4", "samm:I-SB-2-B"]
  A.5.33:
    group: A.5
    title: Records are kept intact for as long as required
    declare: The retention schedule of all kinds of record, and how they are kept from loss, change and disclosure.
    related: ["ssdf:PS.3.1", "ssdf:PO.3.3", "ssdf:PO.4.2"]
  A.5.34:
    group: A.5
    title: Personal data is handled lawfully
    declare: The record of processing, impact assessments, and who answers for privacy.
    related: ["samm:O-OM-1-A", "samm:O-OM-2-A", "samm:G-PC-1-B"]
  A.5.35:
    group: A.5
    title: Outsiders to the work review security
    declare: The last independent review, and what was done about its findings.
    related: ["ssdf:PW.2.1", "samm:V-ST-2-B"]
  A.5.36:
    group: A.5
    title: Adherence to the own rules is verified
    declare: Regular reviews of practice against the rules, and the corrections made.
    related: ["ssdf:PO.4.1", "ssdf:PO.4.2", "samm:G-PC-2-A", "samm:G-PC-3-A", "samm:G-PC-3-B", "samm:O-EM-3-A"]
  A.5.37:
    group: A.5
    title: Operators have written instructions
    declare: The instructions for routine and emergency operations, and where operators find them.
    related: ["ssdf:PO.3.2", "samm:I-SD-1-A", "samm:I-SB-1-A"]
  A.6.1:
    group: A.6
    title: Backgrounds are verified before hiring
    declare: What is verified for which role, and records for recent hires.
    unrelated: The other frameworks do not cover employment.
  A.6.2:
    group: A.6
    title: Employment contracts state security duties
    declare: The clauses in the contracts of staff and contractors.
    unrelated: The other frameworks do not cover employment.
  A.6.3:
    group: A.6
    title: Staff are taught security
    declare: The programme for each role, and who completed it when.
    related: ["ssdf:PO.2.2", "samm:G-EG-1-A", "samm:G-EG-2-A", "samm:G-EG-3-A"]
  A.6.4:
    group: A.6
    title: Breaking the rules has known consequences
    declare: The procedure, and how staff were told of it.
    unrelated: The other frameworks do not cover employment.
  A.6.5:
    group: A.6
    title: Duties that outlast a job are enforced
    declare: Which duties continue after a move or departure, and how people are reminded.
    unrelated: The other frameworks do not cover employment.
  A.6.6:
    group: A.6
    title: Secrecy is agreed in writing
    declare: The agreement's text, its last review, and signed copies.
    unrelated: The other frameworks do not cover employment.
  A.6.7:
    group: A.6
    title: Work away from the office is protected
    declare: The rules and technical measures for work at home and on the road.
    related: ["ssdf:PO.5.2"]
  A.6.8:
    group: A.6
    title: Staff can report what looks wrong
    declare: The channel, how staff know of it, and recent reports.
    related: ["ssdf:RV.1.3", "samm:O-IM-1-B"]
  A.7.1:
    group: A.7
    title: Sites have protected boundaries
    declare: Plans of the boundaries; for data centres, the provider's audit report.
    unrelated: The other frameworks do not cover physical security.
  A.7.2:
    group: A.7
    title: Only authorised people get in
    declare: Door controls, badge lists and visitor logs.
    unrelated: The other frameworks do not cover physical security.
  A.7.3:
    group: A.7
    title: Rooms are locked and discreet
    declare: How rooms with sensitive work or equipment are protected.
    unrelated: The other frameworks do not cover physical security.
  A.7.4:
    group: A.7
    title: Sites are watched for intruders
    declare: Alarms, cameras or guards, and who responds.
    unrelated: The other frameworks do not cover physical security.
  A.7.5:
    group: A.7
    title: Sites withstand fire, flood and attack
    declare: The assessment of each site's hazards, and the measures taken.
    unrelated: The other frameworks do not cover physical security.
  A.7.6:
    group: A.7
    title: Conduct in restricted zones is regulated
    declare: The rules of each zone, and how they are supervised.
    unrelated: The other frameworks do not cover physical security.
  A.7.7:
    group: A.7
    title: Nothing sensitive is left in view
    declare: The rules for papers and screen locks, and spot checks.
    unrelated: The other frameworks do not cover physical security.
  A.7.8:
    group: A.7
    title: Hardware stands in safe places
    declare: Where hardware stands, and how it is shielded from damage and onlookers.
    unrelated: The other frameworks do not cover physical security.
  A.7.9:
    group: A.7
    title: Devices outside the sites are protected
    declare: The rules for devices that leave a site, and the record of them.
    unrelated: The other frameworks do not cover physical security.
  A.7.10:
    group: A.7
    title: Disks and removable drives are tracked
    declare: How they are bought, encrypted, transported and destroyed.
    unrelated: The other frameworks do not cover physical security.
  A.7.11:
    group: A.7
    title: Power and cooling do not fail the systems
    declare: Backup power, cooling and their tests, or the provider's audit report.
    unrelated: The other frameworks do not cover physical security.
  A.7.12:
    group: A.7
    title: Power and data lines are protected
    declare: How lines are kept from tapping and damage.
    unrelated: The other frameworks do not cover physical security.
  A.7.13:
    group: A.7
    title: Hardware is serviced
    declare: Service schedules and records.
    unrelated: The other frameworks do not cover physical security.
  A.7.14:
    group: A.7
    title: Hardware is wiped before it leaves
    declare: The wiping procedure, and certificates of destruction.
    related: ["samm:O-OM-2-B"]
  A.8.1:
    group: A.8
    title: Laptops and phones are protected
    declare: The device baseline, and the share of devices that meet it.
    related: ["ssdf:PO.5.2"]
  A.8.2:
    group: A.8
    title: Administrator rights are few and controlled
    declare: Who has administrator rights, who approved them, and the last review.
    related: ["ssdf:PO.5.1", "ssdf:PS.1.1"]
  A.8.3:
    group: A.8
    title: Systems let each identity reach only what it needs
    declare: How each system enforces the access rules on its data.
    dispensable: [vault-policies]
    related: ["ssdf:PS.1.1", "samm:I-SD-1-B", "samm:O-OM-1-A"]
  A.8.4:
    group: A.8
    title: Repositories and build tools are guarded
    declare: Who can read and change code, tools and libraries, and why.
    related: ["ssdf:PS.1.1"]
  A.8.5:
    group: A.8
    title: Sign-in is strong enough for what it guards
    declare: The sign-in methods, second factors and session limits of each system, including the product and the cloud accounts.
    related: ["ssdf:PO.5.1", "ssdf:PO.5.2", "ssdf:PW.1.3"]
  A.8.6:
    group: A.8
    title: Resources keep up with demand
    declare: Use of resources, forecasts, and what was adjusted.
    related: []
  A.8.7:
    group: A.8
    title: Malicious software is kept out
    declare: Prevention, detection and clean-up on devices and servers.
    related: ["ssdf:PO.5.2", "ssdf:PW.4.4"]
  A.8.8:
    group: A.8
    title: Known weaknesses are found and fixed in time
    declare: Sources of advisories, deadlines by severity, and how they were met.
    dispensable: [kubernetes-supported]
    related: ["ssdf:RV.1.1", "ssdf:RV.1.2", "ssdf:RV.1.3", "ssdf:RV.2.1", "ssdf:RV.2.2", "ssdf:RV.3.3", "samm:I-DM-1-A", "samm:I-DM-2-A", "samm:I-DM-3-A", "samm:I-SB-3-B", "samm:O-EM-1-B", "samm:O-EM-2-B", "samm:O-EM-3-B", "samm:O-OM-3-B"]
  A.8.9:
    group: A.8
    title: Settings follow a baseline and stay there
    declare: The baselines, and how deviations are noticed and corrected.
    dispensable: [monitors-deployed, vault-drift, vault-hardening]
    related: ["ssdf:PW.9.1", "ssdf:PW.9.2", "ssdf:PO.3.2", "samm:O-EM-1-A", "samm:O-EM-2-A", "samm:O-EM-3-A"]
  A.8.10:
    group: A.8
    title: Data is erased when it is no longer needed
    declare: Retention periods and records of erasure for all data, including databases, backups and devices.
    related: ["samm:O-OM-2-A", "samm:O-OM-2-B"]
  A.8.11:
    group: A.8
    title: Sensitive values are hidden where they are not needed
    declare: Where values are redacted or pseudonymised, and by which method.
    related: ["samm:O-OM-1-A"]
  A.8.12:
    group: A.8
    title: Sensitive data is stopped from leaving
    declare: How mail, devices, networks and applications are watched or blocked for sensitive data, and recent detections.
    related: ["samm:O-OM-3-A", "samm:I-SD-1-B"]
  A.8.13:
    group: A.8
    title: Backups are made and can be restored
    declare: What is backed up and how often, and the last restore test of the applications' data.
    related: ["ssdf:PS.3.1"]
  A.8.14:
    group: A.8
    title: No single failure stops a service
    declare: The availability that is required, the spare components, also of databases and networks, and failover tests.
    unrelated: The other frameworks do not cover availability.
  A.8.15:
    group: A.8
    title: Activity is recorded, and the records are protected
    declare: What is recorded, where and for how long, and who can change it.
    related: ["ssdf:PO.3.3", "ssdf:PO.5.1", "ssdf:PW.1.3", "samm:O-IM-1-A"]
  A.8.16:
    group: A.8
    title: Systems are watched for unusual behaviour
    declare: What is watched, who is alerted, and how alerts were followed up.
    related: ["ssdf:PO.5.1", "samm:O-IM-1-A", "samm:O-IM-2-A", "samm:O-IM-3-A"]
  A.8.17:
    group: A.8
    title: Systems agree on the time
    declare: The time sources, and that all systems use them.
    unrelated: The other frameworks do not cover this part of infrastructure.
  A.8.18:
    group: A.8
    title: Tools that bypass safeguards are restricted
    declare: Which tools can bypass safeguards, who may run them, and the record of their use.
    related: ["ssdf:PO.5.1"]
  A.8.19:
    group: A.8
    title: Only approved software reaches production
    declare: Who may install what in production, and how that is enforced.
    related: ["ssdf:PS.2.1", "samm:I-SD-1-A", "samm:I-SD-2-A", "samm:I-SD-3-A"]
  A.8.20:
    group: A.8
    title: Network traffic is controlled
    declare: Network diagrams, filtering rules, and their last review.
    dispensable: [vault-network]
    related: ["ssdf:PO.5.1", "samm:O-EM-1-A"]
  A.8.21:
    group: A.8
    title: Connectivity is provided with agreed protection
    declare: The protection and service level of each network service, and how they are monitored.
    unrelated: The other frameworks do not cover this part of infrastructure.
  A.8.22:
    group: A.8
    title: Networks are split into zones
    declare: The zones, and what may pass between them.
    dispensable: [vault-network]
    related: ["ssdf:PO.5.1"]
  A.8.23:
    group: A.8
    title: Harmful websites are blocked
    declare: The filter, its categories and its exceptions.
    related: ["ssdf:PO.5.2"]
  A.8.24:
    group: A.8
    title: Encryption and its keys follow rules
    declare: The rules for what is encrypted or signed and with which algorithms, and how keys are made, kept and retired.
    related: ["ssdf:PS.2.1", "ssdf:PW.1.3", "samm:I-SD-3-B", "samm:O-OM-1-A"]
  A.8.25:
    group: A.8
    title: Development follows a process with security built in
    declare: The development process, with the security activity of each phase.
    related: ["ssdf:PO.1.1", "ssdf:PO.3.1", "ssdf:PO.3.2", "ssdf:PO.4.1", "ssdf:RV.3.4", "samm:I-SB-1-A", "samm:I-SB-2-A", "samm:I-SB-3-A"]
  A.8.26:
    group: A.8
    title: Each application has stated security needs
    declare: The approved security requirements of each application.
    related: ["ssdf:PO.1.2", "ssdf:PW.1.2", "samm:D-SR-1-A", "samm:D-SR-2-A", "samm:D-SR-3-A"]
  A.8.27:
    group: A.8
    title: Designs follow security principles
    declare: The principles, and threat models or design reviews that applied them.
    related: ["ssdf:PW.1.1", "ssdf:PW.1.3", "ssdf:PW.2.1", "ssdf:PW.4.2", "samm:D-SA-1-A", "samm:D-SA-2-A", "samm:D-SA-3-A", "samm:D-TA-1-B", "samm:D-TA-2-B", "samm:V-AA-1-A", "samm:V-AA-1-B", "samm:V-AA-2-A"]
  A.8.28:
    group: A.8
    title: Code is written to avoid weaknesses
    declare: The coding rules, how developers learn them, and that reviews and tools apply them to all code.
    related: ["ssdf:PW.5.1", "ssdf:PW.6.1", "ssdf:PW.6.2", "ssdf:PW.7.1", "ssdf:PW.7.2", "samm:V-ST-1-A", "samm:I-SB-3-A"]
  A.8.29:
    group: A.8
    title: Security is tested before release
    declare: The test plan, acceptance criteria and recent results.
    related: ["ssdf:PW.8.1", "ssdf:PW.8.2", "samm:V-RT-1-A", "samm:V-RT-1-B", "samm:V-RT-2-A", "samm:V-RT-2-B", "samm:V-RT-3-A", "samm:V-ST-1-A", "samm:V-ST-1-B", "samm:V-ST-2-A", "samm:V-ST-2-B", "samm:V-ST-3-A"]
  A.8.30:
    group: A.8
    title: Contractors' development is supervised
    declare: What contractors must meet, and reviews of what they delivered.
    related: ["ssdf:PO.1.3", "samm:D-SR-2-B", "samm:D-SR-3-B"]
  A.8.31:
    group: A.8
    title: Production is kept apart from other environments
    declare: The environments, what separates them, and who reaches each.
    related: ["ssdf:PO.5.1"]
  A.8.32:
    group: A.8
    title: Changes are assessed, approved and traceable
    declare: The change procedure, and recent changes with their approvals and tests.
    dispensable: [deployment-gates, vault-drift]
    related: ["ssdf:PS.1.1", "ssdf:PW.7.2", "samm:I-SD-1-A", "samm:I-SD-2-A"]
  A.8.33:
    group: A.8
    title: Test data is chosen and protected
    declare: Where test data comes from, and approvals for any copy from production.
    related: ["samm:O-OM-1-A"]
  A.8.34:
    group: A.8
    title: Audits do not harm live systems
    declare: The agreed scope, time and access of audits and penetration tests.
    related: ["samm:V-ST-2-B"]
