package migrate

import (
	"slices"

	"kstate/internal/config"
)

// A carriedSetting is a setting that the operator must carry over to KRaft by hand. Brokers enforce
// it in ZooKeeper mode, but KRaft nodes read it from their own config files and the migration
// doesn't copy it.
type carriedSetting struct {
	name         string
	typ          valueType // how values are compared; the zero value compares them exactly
	kafkaDefault string
	readBy       kraftRoles // the KRaft nodes that read it from their own config file
	prerequisite string     // another setting that must be set or true for this one to apply, if any
	effect       string     // completes the sentence "It controls ..."

	// isDynamic is true if ZooKeeper can hold a default for all brokers, which overrides their files.
	isDynamic bool
}

// kraftRoles is a bit set of the roles that a KRaft node can have in process.roles.
type kraftRoles int

const (
	kraftControllerNodes kraftRoles = 1 << iota
	kraftBrokerNodes
	allKRaftNodes = kraftControllerNodes | kraftBrokerNodes
)

// The carried settings to which the code refers by name.
const (
	authorizerSetting    = "authorizer.class.name"
	superUsersSetting    = "super.users"
	allowEveryoneSetting = "allow.everyone.if.no.acl.found"
	tokenKeySetting      = "delegation.token.secret.key"
	oldTokenKeySetting   = "delegation.token.master.key" // the name of tokenKeySetting before Kafka 2.8
	autoCreateSetting    = "auto.create.topics.enable"
	rebalanceSetting     = "auto.leader.rebalance.enable"
)

// carriedSettings lists the settings that Check compares between the brokers and the KRaft nodes.
// The table in docs/migration-reference.md is generated from it.
//
// It follows Kafka 3.9: ControllerServer.startup, ControllerApis.deleteTopics,
// ConfigurationControlManager.getTopicConfig, ControllerConfigurationValidator,
// StandardAuthorizer.configure, QuotaFactory.instantiate, DefaultAutoTopicCreationManager.creatableTopic.
var carriedSettings = []carriedSetting{
	// Access control.
	{
		name:   authorizerSetting,
		readBy: allKRaftNodes,
		effect: "whether ACLs are enforced",
	},
	{
		name:         superUsersSetting,
		typ:          principalsValue,
		readBy:       allKRaftNodes,
		prerequisite: authorizerSetting,
		effect:       "which users bypass ACLs",
	},
	{
		name:         allowEveryoneSetting,
		typ:          boolValue,
		kafkaDefault: "false",
		readBy:       allKRaftNodes,
		prerequisite: authorizerSetting,
		effect:       "whether anyone can access a resource that has no ACL",
	},
	{
		name:         "principal.builder.class",
		kafkaDefault: "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder",
		readBy:       allKRaftNodes,
		effect:       "which principal a request is attributed to, including forwarded requests",
	},
	{
		name:         "ssl.principal.mapping.rules",
		typ:          mappingRulesValue,
		kafkaDefault: "DEFAULT",
		readBy:       allKRaftNodes,
		prerequisite: authorizerSetting,
		effect:       "which user a certificate maps to",
	},
	{
		name:         "sasl.kerberos.principal.to.local.rules",
		typ:          listValue,
		kafkaDefault: "DEFAULT",
		readBy:       allKRaftNodes,
		prerequisite: authorizerSetting,
		effect:       "which user a Kerberos principal maps to",
	},
	{
		name:         config.SetACL,
		typ:          boolValue,
		kafkaDefault: "false",
		readBy:       kraftControllerNodes,
		effect:       "whether anyone can modify the znodes that the controller creates, including those for ACLs and SCRAM users",
	},
	{
		name:         zooKeeperTLSSetting,
		typ:          boolValue,
		kafkaDefault: "false",
		readBy:       kraftControllerNodes,
		effect:       "whether the controller connects to ZooKeeper using TLS and the other zookeeper.ssl.* settings",
	},

	// Topics.
	{
		name:         "default.replication.factor",
		typ:          numberValue,
		kafkaDefault: "1",
		readBy:       allKRaftNodes,
		effect:       "how many replicas a new topic gets by default",
	},
	{
		name:         "num.partitions",
		typ:          numberValue,
		kafkaDefault: "1",
		readBy:       allKRaftNodes,
		effect:       "how many partitions a new topic gets by default",
	},
	{
		name:         autoCreateSetting,
		typ:          boolValue,
		kafkaDefault: "true",
		readBy:       kraftBrokerNodes,
		effect:       "whether topics are created automatically on first use",
	},
	{
		name:         config.DeleteTopicEnable,
		typ:          boolValue,
		kafkaDefault: "true",
		readBy:       kraftControllerNodes,
		effect:       "whether topics can be deleted",
	},
	{
		// A controller reads it only for eligible leader replicas, which Kafka 3.9 doesn't have yet.
		name:         config.MinISR,
		typ:          numberValue,
		kafkaDefault: "1",
		readBy:       kraftBrokerNodes,
		effect:       "how many replicas must be in sync to accept an acks=all write",
		isDynamic:    true,
	},

	// Leader elections.
	{
		name:         "unclean.leader.election.enable",
		typ:          boolValue,
		kafkaDefault: "false",
		readBy:       kraftControllerNodes,
		effect:       "whether an out-of-sync replica can become the leader, which loses records",
		isDynamic:    true,
	},
	{
		name:         rebalanceSetting,
		typ:          boolValue,
		kafkaDefault: "true",
		readBy:       kraftControllerNodes,
		effect:       "whether leadership moves back to preferred replicas automatically",
	},
	{
		name:         "leader.imbalance.check.interval.seconds",
		typ:          numberValue,
		kafkaDefault: "300",
		readBy:       kraftControllerNodes,
		prerequisite: rebalanceSetting,
		effect:       "how often leadership is moved back to preferred replicas",
	},

	// Policies and tiered storage.
	{
		name:   "create.topic.policy.class.name",
		readBy: kraftControllerNodes,
		effect: "which new topics are rejected",
	},
	{
		name:   "alter.config.policy.class.name",
		readBy: kraftControllerNodes,
		effect: "which config changes are rejected",
	},
	{
		name:         "remote.log.storage.system.enable",
		typ:          boolValue,
		kafkaDefault: "false",
		readBy:       allKRaftNodes,
		effect:       "whether topics may use tiered storage",
	},

	// Quotas.
	{
		name:   "client.quota.callback.class",
		readBy: allKRaftNodes,
		effect: "which quota applies to a client",
	},
	{
		name:         "controller.quota.window.num",
		typ:          numberValue,
		kafkaDefault: "11",
		readBy:       kraftControllerNodes,
		effect:       "how many samples the controller mutation quota uses",
	},
	{
		name:         "controller.quota.window.size.seconds",
		typ:          numberValue,
		kafkaDefault: "1",
		readBy:       kraftControllerNodes,
		effect:       "how long each sample of the controller mutation quota lasts",
	},

	// Delegation tokens.
	{
		name:   tokenKeySetting,
		typ:    secretValue,
		readBy: allKRaftNodes,
		effect: "whether delegation tokens can be created, and which are valid",
	},
	{
		name:         "delegation.token.max.lifetime.ms",
		typ:          numberValue,
		kafkaDefault: "604800000",
		readBy:       kraftControllerNodes,
		effect:       "how long a delegation token can be renewed for",
	},
	{
		name:         "delegation.token.expiry.time.ms",
		typ:          numberValue,
		kafkaDefault: "86400000",
		readBy:       kraftControllerNodes,
		effect:       "how soon a delegation token must be renewed",
	},
	{
		name:         "delegation.token.expiry.check.interval.ms",
		typ:          numberValue,
		kafkaDefault: "3600000",
		readBy:       kraftControllerNodes,
		effect:       "how often expired delegation tokens are removed",
	},
}

// mustFindCarriedSetting returns the entry of carriedSettings with the given name, which must exist.
func mustFindCarriedSetting(name string) *carriedSetting {
	i := slices.IndexFunc(carriedSettings, func(s carriedSetting) bool { return s.name == name })
	return &carriedSettings[i]
}
