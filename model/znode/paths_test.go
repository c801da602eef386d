package znode

import (
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/testkit/property"
	"kstate/model"
)

func TestParsePath(t *testing.T) {
	tests := map[string]Ref{
		"/": {Kind: RootKind},

		// Brokers.
		"/brokers/ids/7":           {Kind: BrokerKind, Broker: 7},
		"/brokers/ids/-1":          {Kind: BrokerKind, Broker: -1},
		"/brokers/ids/2147483647":  {Kind: BrokerKind, Broker: 2147483647},
		"/brokers/ids/-2147483648": {Kind: BrokerKind, Broker: -2147483648},

		// Topics, whose names are taken as they are.
		"/brokers/topics/a%2Fb":                        {Kind: TopicKind, Topic: "a%2Fb"},
		"/brokers/topics/bad name/partitions/12/state": {Kind: PartitionStateKind, Topic: "bad name", Partition: 12},
		"/brokers/topics/partitions/partitions/0":      {Kind: TopicPartitionKind, Topic: "partitions"},
		"/admin/delete_topics/orders":                  {Kind: DeleteTopicKind, Topic: "orders"},

		// Notifications.
		"/isr_change_notification/isr_change_0000000102":       {Kind: IsrChangeKind, Name: "0000000102"},
		"/log_dir_event_notification/log_dir_event_0000000001": {Kind: LogDirEventKind, Name: "0000000001"},
		"/config/changes/config_change_0000000003":             {Kind: ConfigChangeKind, Name: "0000000003"},

		// Configs.
		"/config/topics/orders":     {Kind: ConfigEntityKind, Entity: "topics", Name: "orders", Topic: "orders"},
		"/config/brokers/<default>": {Kind: ConfigEntityKind, Entity: "brokers", Name: "<default>"},
		"/config/users/u/clients/c": {Kind: ConfigEntityKind, Entity: "users", Name: "u/clients/c"},

		// Subtrees whose paths aren't split further.
		"/consumers/g/offsets/t/0":   {Kind: ConsumersKind, Name: "g/offsets/t/0"},
		"/delegation_token/tokens/x": {Kind: DelegationTokenKind, Name: "tokens/x"},
		"/kafka-acl-changes/acl_changes_0000000000": {
			Kind: ACLKind, Name: "kafka-acl-changes/acl_changes_0000000000",
		},
	}
	for path, want := range tests {
		if got := ParsePath(path); got != want {
			t.Errorf("ParsePath(%q) = %+v, want %+v", path, got, want)
		}
	}
}

func TestParsePathOfUnknownZnodes(t *testing.T) {
	paths := []string{
		// Malformed paths.
		"", "x", "brokers/ids/1", "//", "/brokers/", "/brokers//ids", "/brokers/ids/",

		// Numbers that Kafka wouldn't write.
		"/brokers/ids/07", "/brokers/ids/+7", "/brokers/ids/-0", "/brokers/ids/x",
		"/brokers/ids/2147483648", "/brokers/ids/99999999999999999999", "/brokers/topics/t/partitions/x",

		// Names that are nearly right.
		"/brokers/topics/t/partition", "/brokers/topics/t/partitionsx", "/brokers/topics/t/partitions/0/states",
		"/isr_change_notification/x", "/isr_change_notification/isr_change_",

		// Unexpected children.
		"/brokers/ids/1/x", "/brokers/topics/t/partitions/0/state/x", "/controller/x", "/cluster/x",
		"/admin/x", "/admin/delete_topics/a/b", "/config/x", "/config/topics/a/b",

		// Other subtrees.
		"/zookeeper", "/kafka/controller",
	}
	for _, path := range paths {
		if got := ParsePath(path); got != (Ref{}) {
			t.Errorf("ParsePath(%q) = %+v, want the zero ZnodeRef", path, got)
		}
	}
}

func TestParsePathInvertsPathBuilders(t *testing.T) {
	names := rapid.StringMatching(`[^/]{1,12}`)
	property.Check(t, func(t *rapid.T) {
		name := names.Draw(t, "topic")
		number := rapid.Int32().Draw(t, "partition")
		entity := rapid.SampledFrom([]string{"topics", "clients", "users", "brokers", "ips"}).Draw(t, "entity")
		paths := append(PersistentPaths(),
			TopicPath(name),
			TopicPartitionsPath(name),
			TopicPartitionPath(model.TP(name, number)),
			TopicPartitionStatePath(model.TP(name, number)),
			DeleteTopicPath(name),
			BrokerIDPath(number),
			ConfigPath+"/"+entity,
			ConfigEntityPath(entity, name),
			BrokerConfigPath(number),
			BrokerDefaultConfigPath(),
			TopicConfigPath(name),
			IsrChangePath(name),
			LogDirEventPath(name),
			ConfigChangePath(name),
		)

		for _, path := range paths {
			if path == ConsumersPath {
				continue // buildPath doesn't cover it
			}
			ref := ParsePath(path)
			if got, ok := buildPath(ref); !ok || got != path {
				t.Fatalf("ParsePath(%q) = %+v, which builds the path %q", path, ref, got)
			}
		}
	})
}

// fixedPaths holds the path for each kind of znode that exists only once.
var fixedPaths = map[Kind]string{
	RootKind:                     "/",
	ControllerKind:               ControllerPath,
	ControllerEpochKind:          ControllerEpochPath,
	BrokersKind:                  BrokersPath,
	BrokerIDsKind:                BrokerIDsPath,
	BrokerSequenceIDKind:         BrokerSequenceIDPath,
	TopicsKind:                   TopicsPath,
	AdminKind:                    AdminPath,
	DeleteTopicsKind:             DeleteTopicsPath,
	ReassignPartitionsKind:       ReassignPartitionsPath,
	PreferredReplicaElectionKind: PreferredReplicaElectionPath,
	IsrChangesKind:               IsrChangeNotificationPath,
	LogDirEventsKind:             LogDirEventNotificationPath,
	ConfigKind:                   ConfigPath,
	ConfigChangesKind:            ConfigChangesPath,
	ClusterKind:                  ClusterPath,
	ClusterIDKind:                ClusterIDPath,
	FeatureKind:                  FeaturePath,
	ProducerIDBlockKind:          ProducerIDBlockPath,
	MigrationKind:                MigrationPath,
}

// buildPath is the inverse of ParsePath. It returns false for unknown znodes, and for those of
// consumers, ACLs and delegation tokens.
func buildPath(ref Ref) (string, bool) {
	switch ref.Kind {
	case BrokerKind:
		return BrokerIDPath(ref.Broker), true
	case TopicKind:
		return TopicPath(ref.Topic), true
	case TopicPartitionsKind:
		return TopicPartitionsPath(ref.Topic), true
	case TopicPartitionKind:
		return TopicPartitionPath(ref.TopicPartition()), true
	case PartitionStateKind:
		return TopicPartitionStatePath(ref.TopicPartition()), true
	case DeleteTopicKind:
		return DeleteTopicPath(ref.Topic), true
	case IsrChangeKind:
		return IsrChangePath(ref.Name), true
	case LogDirEventKind:
		return LogDirEventPath(ref.Name), true
	case ConfigChangeKind:
		return ConfigChangePath(ref.Name), true
	case ConfigTypeKind:
		return ConfigPath + "/" + ref.Entity, true
	case ConfigEntityKind:
		return ConfigEntityPath(ref.Entity, ref.Name), true
	}
	path, ok := fixedPaths[ref.Kind]
	return path, ok
}

func TestKindsHaveUniqueNames(t *testing.T) {
	seen := map[string]bool{}
	for kind := UnknownKind; kind <= ACLKind; kind++ {
		name := kind.String()
		if name == "" || seen[name] {
			t.Errorf("kind %d is named %q, want a name of its own", kind, name)
		}
		seen[name] = true
	}

	checkEqual(t, "name of an undefined kind", Kind(200).String(), "unknown")
}

func TestParsePathAllocatesNothing(t *testing.T) {
	paths := []string{
		"/brokers/topics/orders/partitions/17/state",
		"/brokers/ids/3",
		"/config/topics/orders",
		"/isr_change_notification/isr_change_1",
		"/x",
	}

	allocs := testing.AllocsPerRun(100, func() {
		for _, path := range paths {
			ParsePath(path)
		}
	})

	checkEqual(t, "allocations", allocs, 0)
}

func TestJoinAndStripChroot(t *testing.T) {
	tests := []struct{ chroot, path, joined string }{
		{"", "/controller", "/controller"},
		{"/", "/controller", "/controller"},
		{"", "/", "/"},
		{"/kafka", "/controller", "/kafka/controller"},
		{"/kafka/", "/brokers/ids", "/kafka/brokers/ids"},
		{"/a/b", "/", "/a/b"},
	}
	for _, tt := range tests {
		if got := JoinChroot(tt.chroot, tt.path); got != tt.joined {
			t.Errorf("JoinChroot(%q, %q) = %q, want %q", tt.chroot, tt.path, got, tt.joined)
		}
		if got, ok := StripChroot(tt.chroot, tt.joined); !ok || got != tt.path {
			t.Errorf("StripChroot(%q, %q) = %q, %t; want %q, true", tt.chroot, tt.joined, got, ok, tt.path)
		}
	}
}

func TestStripChrootRejectsPathsOutsideIt(t *testing.T) {
	tests := []struct{ chroot, path string }{
		{"/kafka", "/kafka2/controller"},
		{"/kafka", "/controller"},
		{"/kafka", "/"},
		{"/kafka", ""},
		{"", ""},
		{"", "x"},
	}
	for _, tt := range tests {
		if got, ok := StripChroot(tt.chroot, tt.path); ok {
			t.Errorf("StripChroot(%q, %q) = %q, true; want false", tt.chroot, tt.path, got)
		}
	}
}

func TestParentPathAndChildName(t *testing.T) {
	tests := []struct{ path, wantParent, wantChild string }{
		{"/a/b/c", "/a/b", "c"},
		{"/a", "/", "a"},
		{"/", "", ""},
		{"", "", ""},
		{"a", "", "a"},
	}
	for _, tt := range tests {
		if got := ParentPath(tt.path); got != tt.wantParent {
			t.Errorf("ParentPath(%q) = %q, want %q", tt.path, got, tt.wantParent)
		}
		if got := ChildName(tt.path); got != tt.wantChild {
			t.Errorf("ChildName(%q) = %q, want %q", tt.path, got, tt.wantChild)
		}
	}
}

func TestPersistentPaths(t *testing.T) {
	want := []string{
		"/consumers", "/brokers/ids", "/brokers/topics", "/config/changes", "/admin/delete_topics",
		"/brokers/seqid", "/isr_change_notification", "/latest_producer_id_block", "/log_dir_event_notification",
		"/config/topics", "/config/clients", "/config/users", "/config/brokers", "/config/ips",
	}
	checkEqual(t, "PersistentPaths()", PersistentPaths(), want)
}

func TestIsSensitivePath(t *testing.T) {
	tests := map[string]bool{
		"/config/users/alice":        true,
		"/config/brokers":            true,
		"/delegation_token/tokens/x": true,
		"/config/topics/t":           false,
		"/delegation_token":          false,
	}
	for path, want := range tests {
		if got := IsSensitivePath(path); got != want {
			t.Errorf("IsSensitivePath(%q) = %t, want %t", path, got, want)
		}
	}
}

func TestACLTypePath(t *testing.T) {
	got := ACLTypePath(PrefixedPattern, "TRANSACTIONAL_ID")
	checkEqual(t, "path", got, "/kafka-acl-extended/prefixed/TransactionalId")
}
