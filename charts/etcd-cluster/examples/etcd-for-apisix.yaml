# Values for this chart. apisix.yaml has those for APISIX's chart.
fullnameOverride: apisix-db
cluster:
  version: "3.7"
  tls: {plaintext: WithPassword} # HTTP, as APISIX's chart uses by default. Passwords and data are not encrypted.
users:
  apisix:
    credentials: Password
    permissions:
    - {prefix: /apisix, access: ReadWrite} # no final slash: APISIX also reads this range
