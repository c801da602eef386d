package migrate

import "slices"

// This file is the table of the warnings that "kstate migrate check" can report: faults that let a
// migration from ZooKeeper to KRaft go on, although something may be lost or behave differently. Each
// rule defines one kind of finding, which is printed as a description, followed by its effect and its
// fix. Unlike an error, a warning has no stage at which the migration fails.
//
// The description is textForOne or, for a long list of subjects, textForMany. These aren't printf
// formats: a %s, if there is one, is replaced by the subjects. A kind that occurs at most once has
// no textForMany.
//
// The "migration flag" is zookeeper.metadata.migration.enable.

// warningKinds lists the warnings in the order in which they are reported.
var warningKinds = slices.Concat(
	epochWarningKinds,
	propertiesWarningKinds,
	znodeWarningKinds,
	incompleteCheckWarningKinds,
)

// epochWarningKinds are about /controller_epoch.
var epochWarningKinds = []rule{
	{
		kind:       "state-epoch-above-controller-epoch",
		severity:   Warning,
		subject:    aboutPath,
		textForOne: "%s is too low for some partitions",
		effect:     "The controller can't change them, so they will reject acks=all writes after the next failure (KAFKA-20488).",
		fix:        "Raise it: kstate migrate back.",
	},
}

// propertiesWarningKinds are about a node's own settings, whether they come from a properties file
// or from a running broker.
var propertiesWarningKinds = []rule{
	{
		kind:       "protocol-below-release",
		severity:   Warning,
		subject:    aboutVersion,
		textForOne: "The brokers' protocol is older than Kafka 3.9, so the controllers need --release-version %s",
		effect:     "Controllers formatted without --release-version use their own release's version and reject every broker (UNSUPPORTED_VERSION).",
		fix:        "The controllers' --release-version must equal the brokers' inter.broker.protocol.version. If the controllers have run already, kstate migrate status has the steps.",
	},
	{
		kind:        "setting-differs",
		severity:    Warning,
		subject:     aboutBrokerOrFile,
		textForOne:  "%s differs from the current brokers",
		textForMany: "These differ from the current brokers: %s",
		effect:      "The cluster will behave differently, as the settings table shows.",
		fix:         "Use the brokers' value in the file.",
	},
	{
		kind:        "broker-files-differ",
		severity:    Warning,
		subject:     aboutFile,
		textForOne:  "%s differs from the broker's other file",
		textForMany: "These differ from the broker's other file: %s",
		effect:      "The migration does not require that change.",
		fix:         "Use the same value in both files, unless the change is intentional.",
	},
	{
		kind:        "controller-user-refused",
		severity:    Warning,
		subject:     aboutFile,
		textForOne:  "%s gives neither super.users nor ClusterAction to a super user of the controllers",
		textForMany: "These give neither super.users nor ClusterAction to a super user of the controllers: %s",
		effect:      "If a controller connects as that user, the brokers reject it after it has taken over, and the next restart stops all writes with acks=all.",
		fix:         "Add the controllers' users to super.users of every broker.",
	},
	{
		kind:        "voter-port-differs",
		severity:    Warning,
		subject:     aboutBrokerOrFile,
		textForOne:  "%s looks for a controller at another port",
		textForMany: "These look for a controller at another port: %s",
		effect:      "Unless that port is forwarded, the node can't reach the controller.",
		fix:         "In controller.quorum.voters, use the port from that controller's listeners. Give each controller its own node.id.",
	},
	{
		kind:        "super-users-commas",
		severity:    Warning,
		subject:     aboutFile,
		textForOne:  "%s has commas between its super.users",
		textForMany: "These have commas between their super.users: %s",
		effect:      "Kafka reads comma-separated users as one name, so none of them is a super user.",
		fix:         "Separate them with semicolons.",
	},
	{
		kind:       "controllers-need-settings",
		severity:   Warning,
		subject:    aboutControllers,
		textForOne: "The brokers have settings that the KRaft controllers must have in their own file",
		effect:     "The migration does not copy them, so Kafka's defaults would apply.",
		fix:        "Add the lines that kstate lists to their file, and check it with --properties.",
	},
	{
		kind:        "controller-finalizes",
		severity:    Warning,
		subject:     aboutFile,
		textForOne:  "%s has no migration flag",
		textForMany: "These have no migration flag: %s",
		effect:      "A controller with this file finalizes the migration as soon as it is active. After that, you can't roll back.",
		fix:         "Use it only when every broker runs in KRaft mode.",
	},
	{
		kind:        "kraft-broker-for-later",
		severity:    Warning,
		subject:     aboutFile,
		textForOne:  "%s is for after the metadata is copied: process.roles has broker",
		textForMany: "These are for after the metadata is copied, because process.roles has broker: %s",
		effect:      "A broker that restarts with these settings before the metadata is copied is rejected and shuts down.",
		fix:         "Until then, a broker's file needs the migration flag, and no process.roles.",
	},
	{
		kind:        "custom-authorizer",
		severity:    Warning,
		subject:     aboutBrokerOrFile,
		textForOne:  "%s has an authorizer that is not Kafka's own",
		textForMany: "These have an authorizer that is not Kafka's own: %s",
		effect:      "The migration copies only the rules that Kafka's own authorizer keeps in ZooKeeper.",
		fix:         "Ask its vendor how it works with KRaft.",
	},
}

// znodeWarningKinds are about the metadata in ZooKeeper, and what becomes of it in KRaft.
var znodeWarningKinds = []rule{
	{
		kind:       "migration-znode-empty",
		severity:   Warning,
		subject:    aboutPath,
		textForOne: "%s is empty",
		effect:     "Kafka 3.9.2 repairs it. All earlier releases hang.",
		fix:        "Use Kafka 3.9.2, or remove it with kstate migrate back --clean.",
	},
	{
		kind:        "partition-state-invented",
		severity:    Warning,
		subject:     aboutPartition,
		textForOne:  "The state of partition %s is not JSON",
		textForMany: "The states of partitions are not JSON: %s",
		effect:      "KRaft creates a new state in which every replica is in sync. If the next leader was not, records are lost.",
		fix:         "Write its leader and in-sync replicas back, as kafka-topics.sh --describe shows them, with a leader_epoch above the last one.",
	},
	{
		kind:        "pending-deletion",
		severity:    Warning,
		subject:     aboutTopic,
		textForOne:  "Topic %s is being deleted",
		textForMany: "Topics are being deleted: %s",
		effect:      "The topic will be dropped immediately, but its files will remain until the brokers remove stray logs.",
		fix:         "Let the deletion finish: kstate why topic NAME shows what is blocking it.",
	},
	{
		kind:        "reassignment-in-flight",
		severity:    Warning,
		subject:     aboutPartition,
		textForOne:  "Partition %s is being reassigned",
		textForMany: "Partitions are being reassigned: %s",
		effect:      "The reassignment continues under the new controllers.",
		fix:         "Let it finish so that you have one less thing to watch.",
	},
	{
		kind:        "admin-request-lost",
		severity:    Warning,
		subject:     aboutPath,
		textForOne:  "A request waits in %s",
		textForMany: "Requests wait: %s",
		effect:      "KRaft never reads it.",
		fix:         "Let the controller finish it, or delete the znode and repeat the request after the migration.",
	},
	{
		kind:        "encoded-secret",
		severity:    Warning,
		subject:     aboutPath,
		textForOne:  "%s has an encrypted password or key",
		textForMany: "There are encrypted passwords or keys: %s",
		effect:      "Without the same password.encoder.secret, the new controllers will use the encrypted text as the password.",
		fix:         "Give the controllers the brokers' password.encoder.secret.",
	},
	{
		kind:        "dynamic-advertised-listeners",
		severity:    Warning,
		subject:     aboutPath,
		textForOne:  "%s changes the address of a broker while it runs",
		textForMany: "The addresses of brokers were changed while they ran: %s",
		effect:      "KRaft doesn't allow that: clients get the address in server.properties.",
		fix:         "Write the address into advertised.listeners in the broker's server.properties.",
	},
	{
		kind:        "generated-broker-id",
		severity:    Warning,
		subject:     aboutBroker,
		textForOne:  "The id of broker %s seems to be generated",
		textForMany: "The ids of brokers seem to be generated: %s",
		effect:      "With the migration flag, a broker doesn't start unless its id is in its server.properties.",
		fix:         "Set broker.id to the current id, and broker.id.generation.enable=false.",
	},
	{
		kind:       "delegation-tokens",
		severity:   Warning,
		subject:    aboutPath,
		textForOne: "There are delegation tokens",
		effect:     "The new controllers need the secret key that the tokens were created with.",
		fix:        "Give the controllers the brokers' delegation.token.secret.key.",
	},
}

// incompleteCheckWarningKinds say that kstate couldn't see everything that the outcome depends on.
var incompleteCheckWarningKinds = []rule{
	{
		kind:        "setting-not-known",
		severity:    Warning,
		subject:     aboutFile,
		textForOne:  "%s lacks a setting that Kafka needs",
		textForMany: "These lack a setting that Kafka needs: %s",
		effect:      "The node won't start unless its image, its start script or a template adds the setting.",
		fix:         "Check the file that the node actually starts with.",
	},
	{
		kind:        "no-permission",
		severity:    Warning,
		subject:     aboutPath,
		textForOne:  "Permission denied on %s",
		textForMany: "Permission denied on these znodes: %s",
		effect:      "The contents could not be checked.",
		fix:         "Authenticate as the brokers do, by passing their files with --properties and --jaas.",
	},
}
