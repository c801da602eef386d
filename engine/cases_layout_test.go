package engine_test

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// This file runs the cases of testdata/scenarios/zk_layout.json, which check that package znode uses the same
// znode paths and formats as Kafka. Each kind of case has a type, with a sample in its comment.

func runLayoutCase(t *testing.T, text []byte) {
	var header struct{ Kind string }
	unmarshal(t, text, &header)

	var c interface{ check(*testing.T) }
	switch header.Kind {
	case "path":
		c = &pathCase{}
	case "path_list":
		c = &pathListCase{}
	case "version":
		c = &versionCase{}
	case "encode":
		c = &encodeCase{} // see cases_layout_encode_test.go
	case "decode":
		c = &decodeCase{} // see cases_layout_decode_test.go
	default:
		t.Fatalf("unknown kind %q", header.Kind)
	}
	unmarshal(t, text, c)
	c.check(t)
}

// A pathCase gives a template for a path, and the mode in which such a znode is created:
//
//	"path": "/brokers/ids/<id>", "mode": "ephemeral"
type pathCase struct {
	Path  string          `json:"path"`
	Mode  string          `json:"mode"`
	Parts json.RawMessage `json:"value"` // of an old consumer's offset, whose path kstate only parses
}

// check checks that package znode builds the path, recognizes it, and knows how it is created.
func (c *pathCase) check(t *testing.T) {
	path := fillTemplate.Replace(c.Path)
	if built, hasBuilder := pathsByTemplate[c.Path]; hasBuilder {
		wantEqual(t, "path that package znode builds", built, path)
	}

	switch kind := znode.ParsePath(path).Kind; kind {
	case znode.UnknownKind:
		t.Errorf("ParsePath(%q) doesn't recognize the path", path)
	case znode.ACLKind, znode.DelegationTokenKind:
		// Each of these kinds covers a whole subtree, whose znodes may differ in mode.
	default:
		wantEqual(t, "creation mode of "+path, kind.Mode().String(), c.Mode)
	}
}

// To turn a template into a path, its numeric placeholders become 7, because ParsePath wants numbers there.
// Any text can be a name, so the others stay: the example topic is called "<topic>".
const exampleSequence = "0000000007"

var (
	fillTemplate     = strings.NewReplacer("<id>", "7", "<n>", "7", "<seq>", exampleSequence)
	examplePartition = model.TP("<topic>", 7)
)

// pathsByTemplate has the path that package znode builds for each template. Any other path is only parsed.
var pathsByTemplate = map[string]string{
	"/controller":               znode.ControllerPath,
	"/controller_epoch":         znode.ControllerEpochPath,
	"/feature":                  znode.FeaturePath,
	"/cluster/id":               znode.ClusterIDPath,
	"/latest_producer_id_block": znode.ProducerIDBlockPath,
	"/migration":                znode.MigrationPath,

	"/brokers/ids/<id>":                            znode.BrokerIDPath(7),
	"/brokers/topics/<topic>":                      znode.TopicPath("<topic>"),
	"/brokers/seqid":                               znode.BrokerSequenceIDPath,
	"/brokers/topics/<topic>/partitions/<n>":       znode.TopicPartitionPath(examplePartition),
	"/brokers/topics/<topic>/partitions":           znode.TopicPartitionsPath("<topic>"),
	"/brokers/topics/<topic>/partitions/<n>/state": znode.TopicPartitionStatePath(examplePartition),

	"/admin/reassign_partitions":        znode.ReassignPartitionsPath,
	"/admin/preferred_replica_election": znode.PreferredReplicaElectionPath,
	"/admin/delete_topics/<topic>":      znode.DeleteTopicPath("<topic>"),

	"/config/changes/config_change_<seq>": znode.ConfigChangePath(exampleSequence),
	"/config/brokers/<id>":                znode.BrokerConfigPath(7),
	"/config/brokers/<default>":           znode.BrokerDefaultConfigPath(),
	"/config/<type>/<name>":               znode.ConfigEntityPath("<type>", "<name>"),
	"/config/topics/<topic>":              znode.TopicConfigPath("<topic>"),

	"/log_dir_event_notification/log_dir_event_<seq>": znode.LogDirEventPath(exampleSequence),
	"/delegation_token/tokens/<id>":                   znode.DelegationTokensPath + "/7",
	"/isr_change_notification/isr_change_<seq>":       znode.IsrChangePath(exampleSequence),
	"/kafka-acl/<Type>/<name>":                        znode.ACLTypePath(znode.LiteralPattern, "<Type>") + "/<name>",
}

// A pathListCase gives one of Kafka's lists of paths. No field says which, but the ID may:
//
//	"id": "zk-sensitive-roots", "paths": ["/config/users", "/config/brokers", "/delegation_token/tokens"]
type pathListCase struct {
	ID    string   `json:"id"`
	Paths []string `json:"paths"`
}

func (c *pathListCase) check(t *testing.T) {
	listsByCaseID := map[string][]string{
		"zk-secure-roots":       znode.SecureRootPaths(),
		"zk-sensitive-roots":    znode.SensitiveRootPaths(),
		"zk-acl-extended-paths": layoutACLPaths(znode.PrefixedPattern, znode.ExtendedACLChangesPath),
	}
	if list, ok := listsByCaseID[c.ID]; ok {
		wantEqual(t, "paths", list, c.Paths)
		return
	}

	// A case with another ID doesn't say which list it means, so any of package znode's lists will do.
	lists := slices.Collect(maps.Values(listsByCaseID))
	lists = append(lists, znode.PersistentPaths(), layoutACLPaths(znode.LiteralPattern, znode.ACLChangesPath))
	if !slices.ContainsFunc(lists, func(list []string) bool { return slices.Equal(list, c.Paths) }) {
		t.Errorf("got the lists %q, want one of them to be %q", lists, c.Paths)
	}
}

// layoutACLPaths returns the parents of a pattern type's ACLs, of its ACLs for topics, and of its notifications.
func layoutACLPaths(pattern, notifications string) []string {
	topicACLs := znode.ACLTypePath(pattern, "TOPIC")
	return []string{znode.ParentPath(topicACLs), topicACLs, notifications}
}

// A versionCase gives the format version that Kafka writes under an inter-broker protocol:
//
//	"znode": "broker", "ibp": "2.6-IV0", "version": 4
type versionCase struct {
	Znode   string `json:"znode"`
	IBP     string `json:"ibp"`
	Version int32  `json:"version"`
}

func (c *versionCase) check(t *testing.T) {
	ibp, err := model.ParseInterBrokerProtocol(c.IBP)
	if err != nil {
		t.Fatal(err)
	}

	versions := map[string]int32{
		"broker":  ibp.BrokerZnodeVersion(),
		"feature": ibp.FeatureZnodeVersion(),

		// These versions don't depend on the protocol, so package znode has no function that returns them.
		"controller": 2,
		"topic":      3,
		"state":      1,
	}
	got, ok := versions[c.Znode]
	if !ok {
		t.Fatalf("unknown znode type %q", c.Znode)
	}
	wantEqual(t, "version of the "+c.Znode+" znode under "+c.IBP, got, c.Version)
}
