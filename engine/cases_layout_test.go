package engine_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// This file runs the cases of testdata/scenarios/zk_layout.json, which check that package model
// uses the same znode paths and formats as Kafka. TestCases calls runLayoutCase for each. The checks
// of znode data are in cases_layout_codec_test.go.

// A layoutCase is one case of that file. Kind determines which of the other fields apply.
type layoutCase struct {
	Kind  string `json:"kind"`
	Znode string `json:"znode"` // the type of znode, such as "topic"

	// Kinds "path" and "path_list".
	Path  string   `json:"path"` // may be a template, such as "/brokers/ids/<id>"
	Mode  string   `json:"mode"` // how the znode is created
	Paths []string `json:"paths"`

	// Kind "version": the format version that Kafka writes under an inter-broker protocol.
	IBP     string `json:"ibp"`
	Version int32  `json:"version"`

	// Kind "encode" turns Value into Payload, and kind "decode" turns Payload into Expect.
	Value   json.RawMessage `json:"value"`   // see cases_layout_values_test.go
	Payload *string         `json:"payload"` // the znode's data; nil if it has none
	Reader  string          `json:"reader"`  // selects the decoder, if the znode has two
	Expect  struct {
		Value  json.RawMessage      `json:"value"`
		Absent bool                 `json:"absent"` // the decoder finds no value, but doesn't fail
		Error  model.DecodeCategory `json:"error"`
	} `json:"expect"`
	ControllerReadsAs json.RawMessage `json:"controller_reads_as"` // {} if the controller ignores the error
}

func runLayoutCase(t *testing.T, text []byte) {
	var c layoutCase
	if err := json.Unmarshal(text, &c); err != nil {
		t.Fatalf("the case cannot be read: %v", err)
	}

	switch c.Kind {
	case "path":
		checkLayoutPath(t, c)
	case "path_list":
		checkLayoutPathList(t, c)
	case "version":
		checkLayoutVersion(t, c)
	case "encode":
		checkLayoutEncode(t, c)
	case "decode":
		checkLayoutDecode(t, c)
	default:
		t.Fatalf("unknown kind %q", c.Kind)
	}
}

// To turn a template into a path, its numeric placeholders become 7. Others, such as <topic>, stay
// as they are and serve as names.
const exampleSequence = "0000000007"

var (
	fillTemplate     = strings.NewReplacer("<id>", "7", "<n>", "7", "<seq>", exampleSequence)
	examplePartition = model.TP("<topic>", 7)
)

// pathsByTemplate has the path that package model builds for each template.
var pathsByTemplate = map[string]string{
	"/controller":               model.ControllerPath,
	"/controller_epoch":         model.ControllerEpochPath,
	"/feature":                  model.FeaturePath,
	"/cluster/id":               model.ClusterIDPath,
	"/latest_producer_id_block": model.ProducerIDBlockPath,
	"/migration":                model.MigrationPath,

	"/brokers/ids/<id>":                            model.BrokerIDPath(7),
	"/brokers/topics/<topic>":                      model.TopicPath("<topic>"),
	"/brokers/seqid":                               model.BrokerSequenceIDPath,
	"/brokers/topics/<topic>/partitions/<n>":       model.TopicPartitionPath(examplePartition),
	"/brokers/topics/<topic>/partitions":           model.TopicPartitionsPath("<topic>"),
	"/brokers/topics/<topic>/partitions/<n>/state": model.TopicPartitionStatePath(examplePartition),

	"/admin/reassign_partitions":        model.ReassignPartitionsPath,
	"/admin/preferred_replica_election": model.PreferredReplicaElectionPath,
	"/admin/delete_topics/<topic>":      model.DeleteTopicPath("<topic>"),

	"/config/changes/config_change_<seq>": model.ConfigChangePath(exampleSequence),
	"/config/brokers/<id>":                model.BrokerConfigPath(7),
	"/config/brokers/<default>":           model.BrokerDefaultConfigPath(),
	"/config/<type>/<name>":               model.ConfigEntityPath("<type>", "<name>"),
	"/config/topics/<topic>":              model.TopicConfigPath("<topic>"),

	"/log_dir_event_notification/log_dir_event_<seq>": model.LogDirEventPath(exampleSequence),
	"/delegation_token/tokens/<id>":                   model.DelegationTokenInfoPath("7"),
	"/isr_change_notification/isr_change_<seq>":       model.IsrChangePath(exampleSequence),
	"/consumers/<group>/offsets/<topic>/<n>":          model.ConsumerOffsetPath("<group>", examplePartition),
	"/kafka-acl/<Type>/<name>":                        model.ACLResourcePath(model.LiteralPattern, "<Type>", "<name>"),
}

// checkLayoutPath checks that package model builds the path, recognizes it, and knows how it is created.
func checkLayoutPath(t *testing.T, c layoutCase) {
	want := fillTemplate.Replace(c.Path)
	got, hasBuilder := pathsByTemplate[c.Path]
	if c.Value != nil { // the case is a concrete example of a consumer offset, not a template
		var offset struct {
			Group, Topic string
			Partition    int32
		}
		unmarshal(t, c.Value, &offset)
		got = model.ConsumerOffsetPath(offset.Group, model.TP(offset.Topic, offset.Partition))
		hasBuilder = true
	}
	if hasBuilder && got != want {
		t.Errorf("got the path %s, want %s", got, want)
	}

	kind := model.ParsePath(want).Kind
	if kind == model.UnknownZnode {
		t.Errorf("ParsePath(%q) doesn't recognize the path", want)
	}
	if kind == model.ACLZnode || kind == model.DelegationTokenZnode {
		return // each of these kinds covers a whole subtree, whose znodes may differ in mode
	}
	wantEqual(t, "creation mode of "+want, kind.Mode().String(), c.Mode)
}

// checkLayoutPathList checks that the case's list is one of those that package model defines.
func checkLayoutPathList(t *testing.T, c layoutCase) {
	lists := [][]string{model.PersistentPaths(), model.SecureRootPaths(), model.SensitiveRootPaths()}
	for _, pattern := range []string{model.LiteralPattern, model.PrefixedPattern} {
		topicACLs := model.ACLTypePath(pattern, "TOPIC")
		notifications := model.ParentPath(model.ACLChangePath(pattern, ""))
		lists = append(lists, []string{model.ParentPath(topicACLs), topicACLs, notifications})
	}

	if !slices.ContainsFunc(lists, func(list []string) bool { return slices.Equal(list, c.Paths) }) {
		t.Errorf("got the lists %q, want one of them to be %q", lists, c.Paths)
	}
}

// checkLayoutVersion checks which format version a znode has under an inter-broker protocol.
func checkLayoutVersion(t *testing.T, c layoutCase) {
	ibp, err := model.ParseInterBrokerProtocol(c.IBP)
	if err != nil {
		t.Fatal(err)
	}
	versions := map[string]int32{
		"broker":     ibp.BrokerZnodeVersion(),
		"feature":    ibp.FeatureZnodeVersion(),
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
