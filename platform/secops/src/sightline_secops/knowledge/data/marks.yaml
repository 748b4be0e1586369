# What parameters show. The risk is that of an event with this mark, whatever its action.
- technique: T1537
  next: Remove the grant, then look in the resource's access logs for who used it.
  rows:
    public: 0.85 gives access to everybody
- technique: T1537
  next: Check that the other account belongs to your organisation or to a known vendor; if not, remove the grant.
  rows:
    other-account: 0.65 gives access or data to another account
- technique: T1098.003
  next: Check that a change request covers the grant; if not, remove it and review what was done with it.
  rows:
    admin-policy: 0.75 grants an administrator's permissions
    own-permissions: 0.65 changes its own permissions
    wildcard-policy: 0.75 writes a policy with sudo or with access to every path
    more-policies: 0.55 creates a token with policies that it does not have itself
- technique: T1562.007
  next: Close the port unless it is meant to be public, then look in the flow logs for connections to it.
  rows:
    open-to-internet: 0.7 opens something other than a web port to the internet
- technique: T1562.008
  next: Switch the logging on again, and find out from other logs what happened in the gap.
  rows:
    logging-off: 0.8 switches logging off or narrows it
- technique: T1562.001
  next: Switch it on again, and review what this actor did next.
  rows:
    detection-off: 0.9 switches threat detection off
    encryption-off: 0.55 switches encryption off
    protection-off: 0.5 switches a protection off
- technique: T1485
  next: Restore the former retention before the data expires.
  rows:
    short-retention: 0.65 lets data expire within three days
- technique: T1486
  next: Find out who holds the key; if you do not, block the actor and keep the old versions of the data.
  rows:
    foreign-key: 0.6 encrypts data with a key that the account does not hold
- technique: T1525
  next: Check who publishes the code, and remove it if the publisher is unknown.
  rows:
    foreign-code: 0.4 adds code from another account to a function
- technique: T1496
  next: Check who ordered the capacity and what runs on it, in every region.
  rows:
    large-compute: 0.55 starts accelerated, very large or very many instances
- technique: T1078.004
  next: Ask the holder of the root user; if it was not them, reset its password and MFA and delete its access keys.
  rows:
    root-user: 0.6 acts as the account's root user
- technique: T1078.004
  next: Confirm the sign-in with the user by another channel, and require MFA.
  rows:
    no-mfa: 0.5 signs in to the console without MFA
- technique: T1098.001
  next: Ask the affected user or owner whether they requested it; if not, revoke the new credential.
  rows:
    other-user: 0.6 changes another user's credentials
    password-changed: 0.55 sets a database's master password
- technique: T1552
  next: Count the instances that were read, and rotate any secrets in their user data.
  rows:
    user-data-read: 0.35 reads the user data of an instance
- technique: T1037
  next: Read the new script, and check whether the instance was stopped and started around the change.
  rows:
    user-data-changed: 0.75 changes the script that an instance runs when it starts
- technique: T1555.006
  next: List the secrets that were read, and rotate those that this actor does not need.
  rows:
    decrypted: 0.2 reads a parameter in plain text
    bulk-secrets: 0.45 reads many secrets in plain text at once
- technique: T1611
  next: Check the image and the command; unless it is a known node agent, delete it and replace the node.
  rows:
    privileged-pod: 0.7 runs a container with the privileges of the node
    host-namespace: 0.55 runs a pod in the node's process or network namespace
    host-path: 0.65 mounts a sensitive folder or the runtime's socket of the node
- technique: T1098.006
  next: Check that a change request covers the grant; if not, delete it and review what its subjects did.
  rows:
    cluster-admin: 0.85 makes somebody an administrator of the cluster
    public-role: 0.85 grants a role to everybody, or to every service account
    wildcard-role: 0.65 writes a role that allows everything, or allows gaining more
- technique: T1134.001
  tactic: privilege-escalation
  next: Check that this actor is meant to impersonate, and review what it did as the other user.
  rows:
    impersonation: 0.45 acts as another user
- technique: T1552.007
  next: A list contains the values. Unless this is a controller that needs them, rotate the secrets.
  rows:
    all-secrets: 0.65 reads the secrets of all namespaces
- technique: T1078.001
  tactic: initial-access
  next: Find and delete the binding that allows system:anonymous or system:unauthenticated to do this.
  rows:
    anonymous: 0.8 is allowed to use resources without credentials
- technique: T1610
  next: Check the image, the command and the service account, which is often powerful in this namespace.
  rows:
    system-namespace: 0.45 starts or enters a container in kube-system
- technique: T1133
  next: Check what the service exposes, and who can reach the nodes.
  rows:
    node-port: 0.35 opens a port on every node
- technique: T1565.001
  next: Compare it with the former version. It may decide who can enter the cluster, or where names resolve to.
  rows:
    system-settings: 0.5 changes the cluster's own settings in kube-system
- technique: T1557
  next: Check who receives the traffic, and whether a change request covers it.
  rows:
    external-ip: 0.6 claims the cluster's traffic to an outside address
    sees-secrets: 0.7 has the cluster's secrets sent to a webhook
- technique: T1649
  next: Check the subject of the request before it is approved, as such a certificate cannot be revoked.
  rows:
    client-certificate: 0.55 requests a client certificate for the API server
- technique: T1098.001
  next: Find out who holds the token, and revoke it unless it is needed.
  rows:
    long-lived-token: 0.55 creates a token that lasts for a month or more
    orphan-token: 0.5 creates a token that outlives its creator's
    new-root-token: 0.9 creates a root token
- technique: T1078.001
  tactic: privilege-escalation
  next: Find out who holds the root token, and revoke it by its accessor when the emergency is over.
  rows:
    root-token: 0.65 acts with a root token
- technique: T1552.004
  next: This cannot be undone. Look for exports of the key, and move the data to a new key.
  rows:
    exportable-key: 0.7 allows a key to leave Vault
- technique: T1550.001
  next: Find the client at this address. One token that is tried again and again has expired; many are guesses or loot.
  rows:
    invalid-token: 0.2 presents a token that is expired, revoked or made up
