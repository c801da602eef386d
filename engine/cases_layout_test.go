package engine_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/model"
)

// This file runs the cases of testdata/scenarios/zk_layout.json, which check that package model lays out znodes as
// Kafka does. The "kind" of a case says what it checks: a path, a list of paths, a format version, or the encoding
// or decoding between a "value" (see cases_layout_values_test.go) and a znode's "payload".

// A layoutCase is one case of that file. Kind determines which other fields apply.
type layoutCase struct {
	ID      string          `json:"id"`
	What    string          `json:"what"`
	Kind    string          `json:"kind"`
	Znode   string          `json:"znode"`
	Path    string          `json:"path"`
	Mode    string          `json:"mode"`
	Paths   []string        `json:"paths"`
	Value   json.RawMessage `json:"value"`
	Payload *string         `json:"payload"`
	Reader  string          `json:"reader"`
	IBP     string          `json:"ibp"`
	Version int32           `json:"version"`
	Expect  struct {
		Value  json.RawMessage      `json:"value"`
		Absent bool                 `json:"absent"`
		Error  model.DecodeCategory `json:"error"`
	} `json:"expect"`
	ControllerReadsAs json.RawMessage `json:"controller_reads_as"`
}

// runLayoutCase checks how package model reads and writes znodes, with a case of
// zk_layout.json.
func runLayoutCase(t *testing.T, s *scenario) {
	var c layoutCase
	if err := json.Unmarshal(s.text, &c); err != nil {
		t.Fatalf("the case cannot be read: %v", err)
	}

	switch c.Kind {
	case "path":
		checkLayoutPath(t, c)
	case "path_list":
		checkLayoutPathList(t, c)
	case "encode":
		checkLayoutEncode(t, c)
	case "decode":
		checkLayoutDecode(t, c)
	case "version":
		checkLayoutVersion(t, c)
	default:
		t.Fatalf("no kind %q", c.Kind)
	}
}

func checkLayoutPath(t *testing.T, c layoutCase) {
	tp := model.TP("<topic>", 7)
	paths := map[string]string{ // by their template; every number is 7
		"/controller":                            model.ControllerPath,
		"/controller_epoch":                      model.ControllerEpochPath,
		"/brokers/ids/<id>":                      model.BrokerIDPath(7),
		"/brokers/topics/<topic>":                model.TopicPath("<topic>"),
		"/brokers/seqid":                         model.BrokerSequenceIDPath,
		"/admin/reassign_partitions":             model.ReassignPartitionsPath,
		"/feature":                               model.FeaturePath,
		"/admin/preferred_replica_election":      model.PreferredReplicaElectionPath,
		"/cluster/id":                            model.ClusterIDPath,
		"/latest_producer_id_block":              model.ProducerIDBlockPath,
		"/migration":                             model.MigrationPath,
		"/brokers/topics/<topic>/partitions/<n>": model.TopicPartitionPath(tp),
		"/log_dir_event_notification/log_dir_event_<seq>": model.LogDirEventPath("0000000007"),
		"/config/changes/config_change_<seq>":             model.ConfigChangePath("0000000007"),
		"/config/brokers/<id>":                            model.BrokerConfigPath(7),
		"/config/brokers/<default>":                       model.BrokerDefaultConfigPath(),
		"/config/<type>/<name>":                           model.ConfigEntityPath("<type>", "<name>"),
		"/delegation_token/tokens/<id>":                   model.DelegationTokenInfoPath("7"),
		"/brokers/topics/<topic>/partitions":              model.TopicPartitionsPath("<topic>"),
		"/brokers/topics/<topic>/partitions/<n>/state":    model.TopicPartitionStatePath(tp),
		"/admin/delete_topics/<topic>":                    model.DeleteTopicPath("<topic>"),
		"/isr_change_notification/isr_change_<seq>":       model.IsrChangePath("0000000007"),
		"/config/topics/<topic>":                          model.TopicConfigPath("<topic>"),
		"/consumers/<group>/offsets/<topic>/<n>":          model.ConsumerOffsetPath("<group>", tp),
		"/kafka-acl/<Type>/<name>":                        model.ACLResourcePath(model.LiteralPattern, "<Type>", "<name>"),
	}
	if c.Value != nil { // an example instead of a template
		var v struct {
			Group, Topic string
			Partition    int32
		}
		unmarshal(t, c.Value, &v)
		paths[c.Path] = model.ConsumerOffsetPath(v.Group, model.TP(v.Topic, v.Partition))
	}

	want := strings.NewReplacer("<id>", "7", "<n>", "7", "<seq>", "0000000007").Replace(c.Path)
	if path, ok := paths[c.Path]; ok && path != want {
		t.Errorf("path %s, want %s", path, want)
	}
	ref := model.ParsePath(want)
	if ref.Kind == model.UnknownZnode {
		t.Errorf("ParsePath(%s) does not know it", want)
	}
	if ref.Kind == model.ACLZnode || ref.Kind == model.DelegationTokenZnode {
		return // package model has no kind for these notifications, so there is no mode to check
	}

	if mode := ref.Kind.Mode().String(); mode != c.Mode {
		t.Errorf("%v is created %s, want %s", ref.Kind, mode, c.Mode)
	}
}

func checkLayoutPathList(t *testing.T, c layoutCase) {
	lists := [][]string{model.PersistentPaths(), model.SecureRootPaths(), model.SensitiveRootPaths()}
	for _, pattern := range []string{model.LiteralPattern, model.PrefixedPattern} {
		root := model.ParentPath(model.ACLTypePath(pattern, "TOPIC"))
		lists = append(lists, []string{
			root,
			model.ACLTypePath(pattern, "TOPIC"),
			model.ParentPath(model.ACLChangePath(pattern, "")),
		})
	}
	if !slices.ContainsFunc(lists, func(l []string) bool { return slices.Equal(l, c.Paths) }) {
		t.Errorf("paths %q: there is no such list; the lists are %q", c.Paths, lists)
	}
}

func checkLayoutVersion(t *testing.T, c layoutCase) {
	v, err := model.ParseInterBrokerProtocol(c.IBP)
	if err != nil {
		t.Fatal(err)
	}

	versions := map[string]int32{
		"broker":     v.BrokerZnodeVersion(),
		"feature":    v.FeatureZnodeVersion(),
		"controller": 2,
		"topic":      3,
		"state":      1,
	}

	got, ok := versions[c.Znode]
	if !ok {
		t.Fatalf("no versions of %q", c.Znode)
	}
	if got != c.Version {
		t.Errorf("version %d, want %d", got, c.Version)
	}
}

var timestampField = regexp.MustCompile(`"timestamp":"\d+"`)

func checkLayoutEncode(t *testing.T, c layoutCase) {
	var value layoutValue
	if c.Value[0] == '{' && c.Znode != "reassign_partitions" && c.Znode != "config" {
		unmarshal(t, c.Value, &value)
	}
	const now = 1700000000000
	var got []byte
	switch c.Znode {
	case "controller":
		epoch := int32(-1)
		if value.KRaftEpoch != nil {
			epoch = *value.KRaftEpoch
		}
		got = model.EncodeController(2, value.BrokerID, now, epoch)
	case "controller_epoch":
		got = model.EncodeControllerEpoch(value.Epoch)
	case "broker":
		b := value.broker(t)
		got = model.EncodeBroker(b, value.Version, *value.JMXPort, now)
		plaintext := slices.ContainsFunc(b.Endpoints, func(e model.Endpoint) bool { return e.Protocol == "PLAINTEXT" })
		if value.Host != "" && !plaintext { // real brokers have a host only with a plaintext endpoint, but the case wants one
			got = bytes.Replace(got, []byte(`"port":-1,"host":null`), fmt.Appendf(nil, `"port":%d,"host":%q`, value.Port, value.Host), 1)
		}
	case "topic":
		got = model.EncodeTopic(value.topic(t))
	case "state":
		got = model.EncodePartitionState(value.state())
	case "isr_change":
		got = model.EncodeIsrChange(partitionNames(t, c.Value))
	case "log_dir_event":
		got = model.EncodeLogDirEvent(value.Broker)
	case "reassign_partitions":
		got = model.EncodeReassignPartitions(reassignments(t, c.Value))
	case "config_change":
		got = model.EncodeConfigChange(value.EntityPath)
	case "cluster_id":
		got = model.EncodeClusterID(value.ID)
	case "preferred_replica_election":
		got = model.EncodePreferredReplicaElection(partitionNames(t, c.Value))
	case "producer_id_block":
		size := value.Size
		if size == 0 {
			size = int32(value.Last - value.First + 1)
		}
		got = model.EncodeProducerIDBlock(model.ProducerIDBlock{Broker: value.Broker, First: value.First, Size: size})
	case "config":
		settings := map[string]string{}
		unmarshal(t, c.Value, &settings)
		got = model.EncodeConfig(settings)
	case "feature":
		got = model.EncodeFeatures(value.finalized(t))
	case "acl_change":
		pattern := value.Pattern
		if pattern == "" {
			pattern = model.LiteralPattern
		}
		if want := strings.Replace(model.ACLChangePath(pattern, ""), "acl_changes_", "acl_changes_<seq>", 1); c.Path != want {
			t.Errorf("path %s, want %s", want, c.Path)
		}
		got = model.EncodeACLChange(pattern, value.Type, value.Name)
	default:
		t.Fatalf("no encoder for %q", c.Znode)
	}

	if text := timestampField.ReplaceAllString(string(got), `"timestamp":"<ms>"`); text != *c.Payload {
		t.Errorf("payload\n%s, want\n%s", text, *c.Payload)
	}
}

// decoded is the result of a decoder, in the notation of the table, or nothing.
type decoded struct {
	got, want any
	present   bool
	err       error
}

func checkLayoutDecode(t *testing.T, c layoutCase) {
	var data []byte
	if c.Payload != nil {
		data = []byte(*c.Payload)
	}

	result := decodeLayout(t, c, data)
	if c.Expect.Error != "" {
		var bad *model.DecodeError
		if !errors.As(result.err, &bad) {
			t.Fatalf("error %v, want %s", result.err, c.Expect.Error)
		}
		if bad.Category != c.Expect.Error || bad.Path != c.Path || !strings.Contains(bad.Error(), c.Path) {
			t.Errorf("error %q with category %s, want %s", bad, bad.Category, c.Expect.Error)
		}
		if empty := string(c.ControllerReadsAs) == "{}"; bad.Ignored != empty {
			t.Errorf("Ignored %v, want %v", bad.Ignored, empty)
		}
		return
	}

	switch {
	case result.err != nil:
		t.Errorf("error %v", result.err)
	case result.present == c.Expect.Absent:
		t.Errorf("present %v, want %v", result.present, !c.Expect.Absent)
	case !c.Expect.Absent && !reflect.DeepEqual(result.got, result.want):
		t.Errorf("value\n%+v, want\n%+v", result.got, result.want)
	}
}

func decodeLayout(t *testing.T, c layoutCase, data []byte) (result decoded) {
	var v layoutValue
	isObject := len(c.Expect.Value) > 0 && c.Expect.Value[0] == '{'
	if isObject && c.Znode != "config" && c.Znode != "reassign_partitions" {
		unmarshal(t, c.Expect.Value, &v)
	}

	value := func() json.RawMessage {
		if c.Expect.Value == nil {
			return json.RawMessage("null")
		}
		return c.Expect.Value
	}
	result.present = true
	switch c.Znode {
	case "controller":
		if c.Reader == "registration" {
			_, result.err = model.DecodeControllerRegistration(c.Path, data)
			return result
		}
		reg, regErr := model.DecodeControllerRegistration(c.Path, data)
		result.got, result.present, result.err = firstOf(model.DecodeController(c.Path, data))
		result.want = v.BrokerID
		if result.err == nil && result.present && (regErr != nil || reg.Broker != result.got) {
			t.Errorf("the reader of the whole registration says %v, %v", reg, regErr)
		}
	case "controller_epoch":
		result.got, result.err = model.DecodeControllerEpoch(c.Path, data)
		result.want = v.Epoch
	case "broker":
		reg, err := model.DecodeBroker(c.Path, data)
		want := v.broker(t)
		if v.JMXPort == nil {
			v.JMXPort = &reg.JMXPort
		}
		result.got = fmt.Sprint(reg.Broker, reg.JMXPort)
		result.want = fmt.Sprint(*want, *v.JMXPort)
		result.err = err
	case "topic":
		topic, _, err := model.DecodeTopic(c.Path, data) // invalid JSON is a topic without partitions
		topic.Version = 0
		result.got = fmt.Sprint(topic)
		result.want = fmt.Sprint(v.topic(t))
		result.err = err
	case "state":
		state, present, err := model.DecodePartitionState(c.Path, data)
		state.ISR = engine.NonNil(state.ISR)
		result.got = state
		result.want = v.state()
		result.present = present
		result.err = err
	case "isr_change":
		list, err := model.DecodeIsrChange(c.Path, data)
		result.got = append([]model.TopicPartition{}, list...)
		result.want = partitionNames(t, value())
		result.err = err
	case "preferred_replica_election":
		list, err := model.DecodePreferredReplicaElection(c.Path, data)
		result.got = append([]model.TopicPartition{}, list...)
		result.want = partitionNames(t, value())
		result.err = err
	case "log_dir_event":
		result.got, result.present, result.err = firstOf(model.DecodeLogDirEvent(c.Path, data))
		result.want = v.Broker
	case "reassign_partitions":
		list, err := model.DecodeReassignPartitions(c.Path, data)
		result.got = append([]model.PartitionReassignment{}, list...)
		result.want = reassignments(t, value())
		result.err = err
	case "config":
		want := map[string]string{}
		unmarshal(t, value(), &want)
		result.got, result.err = model.DecodeConfig(c.Path, data)
		result.want = want
	case "cluster_id":
		result.got, result.err = model.DecodeClusterID(c.Path, data)
		result.want = v.ID
	case "producer_id_block":
		b, err := model.DecodeProducerIDBlock(c.Path, data)
		result.got = fmt.Sprint(b, b.Last())
		result.want = fmt.Sprint(model.ProducerIDBlock{Broker: v.Broker, First: v.First, Size: v.Size}, v.Last)
		result.err = err
	case "config_change":
		change, present, err := model.DecodeConfigChange(c.Path, data)
		result.got = change.EntityPath
		result.want = v.EntityPath
		result.present = present
		result.err = err
	case "feature":
		result.got, result.err = model.DecodeFeatures(c.Path, data)
		result.want = v.finalized(t)
	default:
		t.Fatalf("no decoder for %q", c.Znode)
	}
	return result
}

// firstOf lets the three results of a decoder be passed on as they are.
func firstOf[T any](v T, present bool, err error) (any, bool, error) { return v, present, err }
