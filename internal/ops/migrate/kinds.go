package migrate

import "strings"

// A Severity says how serious a finding is. It is determined by the finding's kind.
type Severity string

// The severities, worst first.
const (
	Error   Severity = "error"   // the migration fails, hangs or destroys something
	Warning Severity = "warning" // something is lost or behaves differently
	Note    Severity = "note"    // good to know
)

var severities = []Severity{Error, Warning, Note}

// A stage is the point in a migration at which a fault takes effect. The earliest fault determines
// the outcome.
type stage int

const (
	harmless          stage = iota // the migration goes on
	beforeTakeover                 // before the KRaft controller takes over /controller
	whileEpochTooLow               // the same, but only until the new quorum's epoch is higher
	copyingTopics                  // while topics are copied; if the copy is skipped, while they are written back
	copyingRest                    // while everything else is copied
	writingBackTopics              // while topics are written back to ZooKeeper
	deletingTopics                 // then topics are deleted from ZooKeeper that KRaft doesn't know
	writingBackRest                // while everything else is written back
	topicLost                      // a topic is missing in KRaft
	brokerRestarts                 // while the brokers are restarted
	afterMigration                 // all works, but for everybody
)

// An Outcome is the predicted result of a migration.
type Outcome string

const (
	GoesThrough   Outcome = "goes-through"
	Waits         Outcome = "waits"
	StopsControl  Outcome = "stops-controllers"
	Stuck         Outcome = "stuck-after-copy"
	Breaks        Outcome = "breaks-in-dual-write"
	DeletesTopics Outcome = "deletes-topics"
	LosesACLs     Outcome = "loses-access-control"
	Unknown       Outcome = "unknown"
)

var outcomeByStage = [...]Outcome{harmless: GoesThrough, beforeTakeover: Waits, whileEpochTooLow: Waits, copyingTopics: StopsControl, copyingRest: StopsControl,
	writingBackTopics: Stuck, deletingTopics: DeletesTopics, writingBackRest: Stuck, topicLost: DeletesTopics, brokerRestarts: Breaks, afterMigration: LosesACLs}

// outcomeTexts say in words what happens, worst last.
var outcomeTexts = []struct {
	outcome Outcome
	text    string
}{
	{GoesThrough, "The migration goes through."},
	{Waits, "The migration would never begin: the new controllers would wait, and the old one would stay in charge."},
	{StopsControl, "The migration would leave the cluster without a controller: the new controllers would take over and then exit one " +
		"after the other."},
	{Stuck, "The migration would get stuck halfway: the new controllers would take over, but the brokers would never hear from them."},
	{Breaks, "The migration would seem to work, then break as soon as you restart the brokers."},
	{LosesACLs, "The migration would switch access control off: users could do what no ACL allows."},
	{DeletesTopics, "The migration would delete topics."},
	{Unknown, "It is not known whether the migration goes through: kstate could not see all that it depends on."},
}

// A rule defines a kind of finding. In its texts, %s stands for the subject.
type rule struct {
	kind        string
	severity    Severity
	stage       stage  // the default; a finding may override it
	subject     string // describes the subject, for the documentation
	textForOne  string // describes the finding for one subject
	textForMany string // describes the finding for several subjects, which %s lists
	effect      string // the effect on the migration
	fix         string // what to do before migrating
}

// kinds are all kinds of findings. docs/migration-findings.md has a table that is made from them. Within
// a severity, they are in the order in which they are reported.
var kinds = []rule{
	{"topic-without-id", Error, beforeTakeover, "topic",
		"Topic %s has no id", "Topics have no id: %s",
		"The new controllers repeatedly fail to read it.",
		"If brokers know its id (kafka-topics.sh --describe), write that back as topic_id. Don't let another broker become the controller until then: it would invent a new id, and the topic would be empty. If the cluster never had ids, raise inter.broker.protocol.version to 2.8 or more."},
	{"topic-id-differs", Error, topicLost, "topic",
		"Topic %s has a different id in ZooKeeper than on the brokers", "Topics have different ids in ZooKeeper than on the brokers: %s",
		"The brokers will treat its data as another topic's and set it aside, leaving the topic empty.",
		"Write the id that the brokers use back into the topic's znode. Don't let another broker become the controller until then."},
	{"topic-znode-unreadable", Error, beforeTakeover, "topic",
		"The znode of topic %s can't be read", "The znodes of topics can't be read: %s",
		"The new controllers repeatedly fail to read it.",
		"Write its partitions and its id back, as kafka-topics.sh --describe shows them. Don't let another broker become the controller " +
			"until then: it may replace the znode with an empty one."},
	{"stale-migration-znode", Error, deletingTopics, "path",
		"%s was left behind by an earlier migration", "",
		"The new controllers will assume that a migration is in progress. They will copy nothing, then delete every topic they don't " +
			"know about, which is all of them.",
		"Stop all KRaft controllers, then remove it: kstate migrate back --clean."},
	{"duplicate-topic-id", Error, topicLost, "topic",
		"Topic %s has the same id as another one", "Topics have the same id as another one: %s",
		"KRaft keeps only one of them.",
		"Find out which of these topics is the copy. Delete it only if nobody needs its records."},
	{"deletion-disabled", Error, deletingTopics, "topic",
		"Topic %s is marked for deletion, and delete.topic.enable is false", "Topics are marked for deletion, and delete.topic.enable is false: %s",
		"This cluster would keep the topic, but the migration will delete it.",
		"Delete its znode below /admin/delete_topics if you want to keep the topic."},
	{"migration-znode-unreadable", Error, beforeTakeover, "path",
		"%s is not what Kafka 3.9 writes", "",
		"The new controllers repeatedly fail to read it.",
		"Delete it while no KRaft controller is running."},
	{"kraft-controller-epoch-too-high", Error, whileEpochTooLow, "path",
		"%s belongs to a KRaft controller", "",
		"A new quorum can't take over until its epoch is higher than that controller's.",
		"If a migration is running, use kstate migrate status instead. If an earlier one was abandoned, clean up after it: kstate migrate back. Don't delete /controller by hand."},
	{"controller-znode-unreadable", Error, beforeTakeover, "path",
		"%s names no broker", "",
		"The new controllers will fail to read it and never take over.",
		"Delete it. A broker will become the controller and recreate it."},
	{"controller-epoch-missing", Error, beforeTakeover, "path",
		"%s is missing or not a number", "",
		"The new controllers need it to take over.",
		"Set it to the highest controller_epoch in any partition state, then make another broker the controller."},
	{"cluster-id-missing", Error, beforeTakeover, "path",
		"%s is missing or unreadable", "",
		"When a broker restarts, it generates a new id, finds a different one on its disks, and exits.",
		"Write the old id back. It is in meta.properties in each log directory."},
	{"no-broker-registered", Error, beforeTakeover, "path",
		"No broker is up", "",
		"The new controllers will wait until a broker starts.",
		"Start the brokers."},
	{"broker-not-registered", Error, beforeTakeover, "broker",
		"Broker %s is down but hosts replicas", "Brokers are down but host replicas: %s",
		"The new controllers will wait for every broker that has a replica.",
		"Start it. If it is gone for good, move its replicas to other brokers."},
	{"broker-registration-persistent", Error, beforeTakeover, "broker",
		"The registration of broker %s belongs to no process", "Registrations belong to no process: brokers %s",
		"The new controllers will wait for it, even if there is no such broker.",
		"Delete the znode with that id below /brokers/ids, and restart the broker if there is one."},
	{"broker-znode-unreadable", Error, beforeTakeover, "broker",
		"The registration of broker %s names no listener", "Registrations name no listener: brokers %s",
		"The new controllers will wait for a broker that can register with them.",
		"Restart the broker. If it is older than Kafka 3.4, upgrade it first."},
	{"broker-lacks-inter-broker-listener", Error, beforeTakeover, "broker",
		"Broker %s lacks the inter-broker listener", "Brokers lack the inter-broker listener: %s",
		"KRaft rejects the broker's registration and keeps waiting for it.",
		"Add the listener to its server.properties, and restart it. If brokers use another listener, pass a broker's settings with --properties FILE."},
	{"broker-id-not-a-number", Error, beforeTakeover, "path",
		"%s is not a broker id", "These are not broker ids: %s",
		"The new controllers repeatedly fail to read the list of brokers.",
		"Delete it."},
	{"assignment-empty", Error, copyingTopics, "partition",
		"Partition %s has no replicas", "Partitions have no replicas: %s",
		"Every KRaft controller will exit when it reads this partition.",
		"Assign brokers to it, or delete its topic if nobody needs the records of the other partitions."},
	{"state-znode-unreadable", Error, copyingTopics, "partition",
		"The state of partition %s can't be read", "The states of partitions can't be read: %s",
		"Every KRaft controller will exit when it reads this partition.",
		"Write its leader and in-sync replicas back, as kafka-topics.sh --describe shows them, with a leader_epoch above the last one."},
	{"config-value-not-a-string", Error, copyingRest, "path",
		"A setting in %s is not a string", "There are settings that are not strings: %s",
		"Every KRaft controller will exit when it reads this setting.",
		"Put the value in quotes."},
	{"broker-config-name-invalid", Error, copyingRest, "path",
		"%s is neither a broker id nor <default>", "These are neither broker ids nor <default>: %s",
		"Every KRaft controller will exit when it reads these settings.",
		"Delete the znode."},
	{"quota-not-a-number", Error, copyingRest, "path",
		"A quota in %s is not a number", "There are quotas that are not numbers: %s",
		"Every KRaft controller will exit when it reads this quota.",
		"Correct or remove it."},
	{"scram-malformed", Error, copyingRest, "path",
		"A SCRAM credential in %s is broken", "There are broken SCRAM credentials: %s",
		"Every KRaft controller will exit when it reads this user.",
		"Set the password again, or remove the credential."},
	{"name-not-encoded", Error, copyingRest, "path",
		"The name in %s is not encoded the way Kafka expects", "These names are not encoded the way Kafka expects: %s",
		"An invalid % escape makes every KRaft controller exit. A + becomes a space, so the settings apply to a different name.",
		"Create the user or client again with kafka-configs.sh, and delete this znode."},
	{"producer-id-block-malformed", Error, copyingRest, "path",
		"%s can't be read", "",
		"Every KRaft controller will exit when it reads this znode.",
		"Correct it. Its block_end must not be lower than any producer id in use."},
	{"acl-malformed", Error, copyingRest, "path",
		"The access control list %s is broken", "There are broken access control lists: %s",
		"Every KRaft controller will exit when it reads this znode.",
		"Correct it. Each entry needs a principal such as User:ann, a permissionType, an operation and a host."},
	{"delegation-token-malformed", Error, copyingRest, "path",
		"The delegation token %s is broken", "There are broken delegation tokens: %s",
		"Every KRaft controller will exit when it reads this znode.",
		"Delete the znode, and create a new token."},
	{"delete-marker-not-removable", Error, writingBackTopics, "path",
		"%s has children, so nobody can delete it", "These have children, so nobody can delete them: %s",
		"The new controllers repeatedly fail to delete it.",
		"Delete the children."},
	{"quota-refused", Error, writingBackRest, "path",
		"A quota in %s is negative, too large, or has a fraction", "There are quotas that are negative, too large, or have a fraction: %s",
		"KRaft accepts it, but repeatedly fails to write it back to ZooKeeper.",
		"Remove the quota if you want no limit. Otherwise, round it."},
	{"unknown-quota-key", Error, writingBackRest, "path",
		"%s has a setting that is not a quota", "There are settings that are not quotas: %s",
		"KRaft accepts it, but repeatedly fails to write it back to ZooKeeper.",
		"Remove the setting from the znode."},
	{"partition-without-state", Error, brokerRestarts, "partition",
		"Partition %s never had a leader", "Partitions never had a leader: %s",
		"When one of its brokers restarts, none of that broker's leader changes will reach ZooKeeper or the brokers that still depend on it.",
		"Start its brokers, then make another broker the controller so that it elects a leader."},
	{"duplicate-replica", Error, brokerRestarts, "partition",
		"Partition %s has two replicas on one broker", "Partitions have two replicas on one broker: %s",
		"The controller fails when one of its brokers stops.",
		"Reassign the partition to different brokers."},
	{"protocol-too-old", Error, beforeTakeover, "broker or file",
		"%s has an inter.broker.protocol.version that is too old", "The inter.broker.protocol.version is too old: %s",
		"With the migration flag, the broker doesn't start.",
		"Upgrade all brokers to Kafka 3.9.2, then raise inter.broker.protocol.version to 3.9."},
	{"protocols-differ", Error, beforeTakeover, "broker or file",
		"%s has a different inter.broker.protocol.version than the others", "Brokers have different versions of inter.broker.protocol.version: %s",
		"KRaft accepts only brokers whose version matches its metadata.version, and keeps waiting for the others.",
		"Give all brokers the same version, and format the controllers with it (kafka-storage.sh format --release-version)."},
	{"migration-settings-wrong", Error, beforeTakeover, "broker or file",
		"%s has settings that don't fit a migration", "These have settings that don't fit a migration: %s",
		"The node won't start, or won't take part in the migration.",
		"Correct the settings."},
	{"authorizer-missing", Error, afterMigration, "broker or file",
		"%s has no authorizer, although the brokers enforce ACLs", "These have no authorizer, although the brokers enforce ACLs: %s",
		"The node allows every user to do anything.",
		"Set authorizer.class.name."},
	{"authorizer-of-other-mode", Error, brokerRestarts, "broker or file",
		"%s has the authorizer of the other mode", "These have the authorizer of the other mode: %s",
		"AclAuthorizer needs ZooKeeper, and StandardAuthorizer needs KRaft. A node with the wrong one won't start.",
		"Use AclAuthorizer in ZooKeeper mode, and StandardAuthorizer in KRaft mode."},
	{"super-users-missing", Error, beforeTakeover, "file",
		"%s lacks the super.users of the cluster", "These lack the super.users of the cluster: %s",
		"It will reject requests from the controllers and brokers. Controllers without them can't elect a leader.",
		"Set super.users to the users that the controllers and brokers authenticate as."},
	{"nodes-cannot-talk", Error, beforeTakeover, "file",
		"%s keeps the nodes from talking to each other", "These keep the nodes from talking to each other: %s",
		"The controllers will reject that node. If it is a controller, they can't elect a leader.",
		"Correct the key store, the client authentication, the SASL mechanism or super.users, as the finding says."},
	{"znodes-left-open", Error, afterMigration, "file",
		"%s lacks zookeeper.set.acl, unlike the brokers", "These lack zookeeper.set.acl, unlike the brokers: %s",
		"Anyone can change the znodes it creates, including those for ACLs and SCRAM users. They stay open after a rollback.",
		"Set zookeeper.set.acl=true."},
	{"broker-file-loses-records", Error, brokerRestarts, "file",
		"%s changes where or how long the broker keeps records", "These change where or how long the broker keeps records: %s",
		"With this file, the broker may start empty, or delete records that it keeps today.",
		"Give both files the same value. Change it before or after the migration."},
	{"listener-protocol-changed", Error, brokerRestarts, "file",
		"%s changes the security protocol of a listener", "These change the security protocol of a listener: %s",
		"Its clients and the other brokers can no longer connect there. If the listener no longer requires authentication, anyone can connect.",
		"Give the listener its current protocol in listener.security.protocol.map."},
	{"acl-default-opened", Error, afterMigration, "file",
		"%s has allow.everyone.if.no.acl.found=true, unlike the brokers", "These have allow.everyone.if.no.acl.found=true, unlike the brokers: %s",
		"Any user can do anything with a resource that has no ACL.",
		"Set it to false."},
	{"controller-expects-other-listener", Error, beforeTakeover, "file",
		"%s expects an inter-broker listener that brokers lack", "These expect an inter-broker listener that brokers lack: %s",
		"The KRaft controller rejects the brokers' registrations (INVALID_REGISTRATION) and keeps waiting for them.",
		"Set the controller's inter.broker.listener.name to the brokers' value, and add that listener to its listener.security.protocol.map."},
	{"kraft-broker-too-early", Error, beforeTakeover, "file",
		"%s already makes a KRaft broker: process.roles has broker", "These already make KRaft brokers, because process.roles has broker: %s",
		"A KRaft broker is rejected until the metadata is copied, and the copy waits for every broker. A rolling restart with these settings stops all brokers.",
		"Restart each broker in ZooKeeper mode first: with the migration flag, and without process.roles. Give a controller only process.roles=controller."},
	{"controller-id-taken", Error, beforeTakeover, "broker",
		"A KRaft controller has the id of broker %s", "KRaft controllers have the ids of brokers: %s",
		"The broker can't take part in the migration.",
		"Give the controller one of the free ids below."},
	{"controller-other-chroot", Error, beforeTakeover, "broker or file",
		"%s is for another cluster in the same ZooKeeper", "These are for another cluster in the same ZooKeeper: %s",
		"The node will never find this cluster.",
		"Set its zookeeper.connect to this cluster's address, including the chroot."},

	{"state-epoch-above-controller-epoch", Warning, harmless, "path",
		"%s is too low for some partitions", "",
		"The controller can't change them, so they will reject acks=all writes after the next failure (KAFKA-20488).",
		"Raise it: kstate migrate back."},
	{"protocol-below-release", Warning, harmless, "version",
		"The brokers' protocol is older than Kafka 3.9, so the controllers need --release-version %s", "",
		"Controllers formatted without --release-version use their own release's version and reject every broker (UNSUPPORTED_VERSION).",
		"Pass that flag to kafka-storage.sh format, or raise inter.broker.protocol.version to 3.9 first."},
	{"setting-differs", Warning, harmless, "broker or file",
		"%s differs from the current brokers", "These differ from the current brokers: %s",
		"The cluster will behave differently, as the settings table shows.",
		"Use the brokers' value in the file."},
	{"broker-files-differ", Warning, harmless, "file",
		"%s differs from the broker's other file", "These differ from the broker's other file: %s",
		"The migration does not require that change.",
		"Use the same value in both files, unless the change is intentional."},
	{"controller-user-refused", Warning, harmless, "file",
		"%s gives neither super.users nor ClusterAction to a super user of the controllers", "These give neither super.users nor ClusterAction to a super user of the controllers: %s",
		"If a controller connects as that user, the brokers reject it after it has taken over, and the next restart stops all writes with acks=all.",
		"Add the controllers' users to super.users of every broker."},
	{"voter-port-differs", Warning, harmless, "broker or file",
		"%s looks for a controller at another port", "These look for a controller at another port: %s",
		"Unless that port is forwarded, the node can't reach the controller.",
		"In controller.quorum.voters, use the port from that controller's listeners. Give each controller its own node.id."},
	{"super-users-commas", Warning, harmless, "file",
		"%s has commas between its super.users", "These have commas between their super.users: %s",
		"Kafka reads comma-separated users as one name, so none of them is a super user.",
		"Separate them with semicolons."},
	{"controllers-need-settings", Warning, harmless, "controllers",
		"The brokers have settings that the KRaft controllers must have in their own file", "",
		"The migration does not copy them, so Kafka's defaults would apply.",
		"Add the lines that kstate lists to their file, and check it with --properties."},
	{"controller-finalizes", Warning, harmless, "file",
		"%s has no migration flag", "These have no migration flag: %s",
		"A controller with this file finalizes the migration as soon as it is active. After that, you can't roll back.",
		"Use it only when every broker runs in KRaft mode."},
	{"kraft-broker-for-later", Warning, harmless, "file",
		"%s is for after the metadata is copied: process.roles has broker", "These are for after the metadata is copied, because process.roles has broker: %s",
		"A broker that restarts with these settings before the metadata is copied is rejected and shuts down.",
		"Restart each broker in ZooKeeper mode first: with the migration flag, and without process.roles."},
	{"custom-authorizer", Warning, harmless, "broker or file",
		"%s has an authorizer that is not Kafka's own", "These have an authorizer that is not Kafka's own: %s",
		"The migration copies only the rules that Kafka's own authorizer keeps in ZooKeeper.",
		"Ask its vendor how it works with KRaft."},
	{"migration-znode-empty", Warning, harmless, "path",
		"%s is empty", "",
		"Kafka 3.9.2 repairs it. All earlier releases hang.",
		"Delete it, or use Kafka 3.9.2."},
	{"partition-state-invented", Warning, harmless, "partition",
		"The state of partition %s is not JSON", "The states of partitions are not JSON: %s",
		"KRaft creates a new state in which every replica is in sync. If the next leader was not, records are lost.",
		"Write its leader and in-sync replicas back, as kafka-topics.sh --describe shows them, with a leader_epoch above the last one."},
	{"pending-deletion", Warning, harmless, "topic",
		"Topic %s is being deleted", "Topics are being deleted: %s",
		"The topic will be dropped immediately, but its files will remain until the brokers remove stray logs.",
		"Let the deletion finish: kstate why topic NAME shows what is blocking it."},
	{"reassignment-in-flight", Warning, harmless, "partition",
		"Partition %s is being reassigned", "Partitions are being reassigned: %s",
		"The reassignment continues under the new controllers.",
		"Let it finish so that you have one less thing to watch."},
	{"admin-request-lost", Warning, harmless, "path",
		"A request waits in %s", "Requests wait: %s",
		"KRaft never reads it.",
		"Let the controller finish it, or delete the znode and repeat the request after the migration."},
	{"encoded-secret", Warning, harmless, "path",
		"%s has an encrypted password or key", "There are encrypted passwords or keys: %s",
		"Without the same password.encoder.secret, the new controllers will use the encrypted text as the password.",
		"Give the controllers the brokers' password.encoder.secret."},
	{"dynamic-advertised-listeners", Warning, harmless, "path",
		"%s changes the address of a broker while it runs", "The addresses of brokers were changed while they ran: %s",
		"KRaft doesn't allow that: clients get the address in server.properties.",
		"Write the address into advertised.listeners in the broker's server.properties."},
	{"generated-broker-id", Warning, harmless, "broker",
		"The id of broker %s seems to be generated", "The ids of brokers seem to be generated: %s",
		"With the migration flag, a broker doesn't start unless its id is in its server.properties.",
		"Set broker.id to the current id, and broker.id.generation.enable=false."},
	{"delegation-tokens", Warning, harmless, "path",
		"There are delegation tokens", "",
		"The new controllers need the secret key that the tokens were created with.",
		"Give the controllers the brokers' delegation.token.secret.key."},
	{"setting-not-known", Warning, harmless, "file",
		"%s lacks a setting that Kafka needs", "These lack a setting that Kafka needs: %s",
		"The node won't start unless its image, its start script or a template adds the setting.",
		"Check the file that the node actually starts with."},
	{"no-permission", Warning, harmless, "path",
		"Permission denied on %s", "Permission denied on these znodes: %s",
		"The contents could not be checked.",
		"Authenticate as the brokers do, by passing their files with --properties and --jaas."},

	{"no-migration-flag", Note, harmless, "broker or file",
		"%s has no migration flag", "These have no migration flag: %s", "The migration begins once every broker has been restarted with it.", ""},
	{"more-super-users", Note, harmless, "file",
		"%s has super.users that the brokers do not have", "These have super.users that the brokers do not have: %s", "These users can do anything on that node without an ACL.", ""},
	{"orphan-topic-config", Note, harmless, "topic",
		"There are settings of topic %s, which does not exist", "There are settings of topics that do not exist: %s", "The migration deletes these configs.", ""},
	{"acl-resource-type-unknown", Note, harmless, "path",
		"%s is for a type of resource that Kafka does not know", "These are for types of resources that Kafka does not know: %s", "The migration doesn't copy it. The current brokers ignore it too.", ""},
	{"old-consumer-offsets", Note, harmless, "path",
		"%s has offsets of a consumer from before Kafka 0.9", "There are offsets of consumers from before Kafka 0.9: %s", "The migration doesn't copy these offsets.", ""},
	{"secured-znodes", Note, harmless, "identity",
		"Znodes belong to %s", "Znodes belong to %s", "The controllers must authenticate to ZooKeeper as this identity, or they wait forever.", ""},
}

// kindsEndangeredByElection are the kinds for topics that the next ZooKeeper controller may empty. They come first in
// the rules.
var kindsEndangeredByElection = []string{"topic-without-id", "topic-id-differs", "topic-znode-unreadable"}

// kindsFixedByElection are the kinds whose fix makes another broker the controller, perhaps by a restart.
var kindsFixedByElection = []string{"stale-migration-znode", "kraft-controller-epoch-too-high", "controller-znode-unreadable", "controller-epoch-missing",
	"no-broker-registered", "broker-registration-persistent", "broker-znode-unreadable", "broker-lacks-inter-broker-listener",
	"partition-without-state", "protocol-too-old", "protocols-differ", "state-epoch-above-controller-epoch"}

const repairTopicsFirst = "First write back what the topics above have lost, because this elects a new controller. "

// rulesAfterTakeover are the rules while a KRaft controller has /controller, and perhaps runs. Nobody may
// change znodes then, so there are no fixes but one, and those for files. In the table are the texts that would be wrong.
var rulesAfterTakeover = func() map[string]*rule {
	m := map[string]*rule{}
	for _, r := range kinds {
		if !strings.HasSuffix(r.subject, "file") {
			r.fix = ""
		}
		m[r.kind] = &r
	}
	for _, r := range []rule{
		{kind: "stale-migration-znode", textForOne: "%s shows that a migration has begun",
			effect: "New controllers would take it for their own: they would copy nothing, and then delete every topic that they don't know, which is all of them."},
		{kind: "kraft-controller-epoch-too-high", textForOne: "%s belongs to a KRaft controller",
			effect: "A new quorum can't take over until its epoch is higher than that controller's.", fix: askStatus},
		{kind: "no-broker-registered", textForOne: "No broker is registered in ZooKeeper",
			effect: "That is normal once all brokers run in KRaft mode. Otherwise they are down."},
		{kind: "broker-not-registered", textForOne: "Broker %s is not registered in ZooKeeper", textForMany: "Brokers are not registered in ZooKeeper: %s",
			effect: "That is normal for a broker in KRaft mode. Otherwise it is down."},
	} {
		old := m[r.kind]
		old.textForOne, old.textForMany, old.effect, old.fix = r.textForOne, r.textForMany, r.effect, r.fix
	}
	return m
}()

const askStatus = "Check the migration's progress: kstate migrate status. Only if you have abandoned it, roll it back (kstate migrate " +
	"back), and check again."

// ruleOf finds the rule of a kind.
func ruleOf(kind string) *rule {
	for i := range kinds {
		if kinds[i].kind == kind {
			return &kinds[i]
		}
	}
	panic("migrate: no rule for " + kind) // a misspelt kind; the test of all rules finds it
}

// text says what was found about one subject.
func (r *rule) text(subject string) string { return strings.Replace(r.textForOne, "%s", subject, 1) }
