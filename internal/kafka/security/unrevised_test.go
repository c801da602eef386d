package security

type listenerSettings = map[string]string

const rules = `# who may what
--allow-principal User:ann --operation Read --operation Alter --topic orders
--add --allow-principal=User:ann --allow-host 10.0.0.1 --operation Create --cluster
--allow-principal User:* --operation Describe --topic *
--allow-principal User:bob --operation All --topic pay- --resource-pattern-type prefixed
--deny-principal User:bob --operation Delete --topic pay-roll
--deny-principal User:* --deny-host 10.6.6.6 --topic pay --resource-pattern-type PREFIXED
--allow-principal User:carl --operation IdempotentWrite --cluster kafka-cluster --group g
`
