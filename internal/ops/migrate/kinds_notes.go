package migrate

// noteKinds is the table of the notes that "kstate migrate check" can report, in the order in which
// they are reported. A note is only good to know, so it has no fix.
//
// A note is printed as a description, followed by its effect. The description is textForOne or, for a
// long list of subjects, textForMany. In both, %s is replaced by the subjects.
//
// The "migration flag" is zookeeper.metadata.migration.enable.
var noteKinds = []rule{
	{
		kind:        "no-migration-flag",
		severity:    Note,
		subject:     aboutBrokerOrFile,
		textForOne:  "%s has no migration flag",
		textForMany: "These have no migration flag: %s",
		effect:      "The migration begins once every broker has been restarted with it.",
	},
	{
		kind:        "more-super-users",
		severity:    Note,
		subject:     aboutFile,
		textForOne:  "%s has super.users that the brokers do not have",
		textForMany: "These have super.users that the brokers do not have: %s",
		effect:      "These users can do anything on that node without an ACL.",
	},
	{
		kind:        "orphan-topic-config",
		severity:    Note,
		subject:     aboutTopic,
		textForOne:  "There are settings of topic %s, which does not exist",
		textForMany: "There are settings of topics that do not exist: %s",
		effect:      "The migration deletes these configs.",
	},
	{
		kind:        "acl-resource-type-unknown",
		severity:    Note,
		subject:     aboutPath,
		textForOne:  "%s is for a type of resource that Kafka does not know",
		textForMany: "These are for types of resources that Kafka does not know: %s",
		effect:      "The migration doesn't copy it. The current brokers ignore it too.",
	},
	{
		kind:        "old-consumer-offsets",
		severity:    Note,
		subject:     aboutPath,
		textForOne:  "%s has offsets of a consumer from before Kafka 0.9",
		textForMany: "There are offsets of consumers from before Kafka 0.9: %s",
		effect:      "The migration doesn't copy these offsets.",
	},
	{
		kind:        "secured-znodes",
		severity:    Note,
		subject:     aboutIdentity,
		textForOne:  "Znodes belong to %s",
		textForMany: "Znodes belong to %s", // the same words fit a list
		effect:      "The controllers must authenticate to ZooKeeper as this identity, or they wait forever.",
	},
}
