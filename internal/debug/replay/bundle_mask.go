package replay

import (
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/query"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// A mask filters the contents of a bundle and replaces host and topic names with aliases. It
// doesn't search text for names. Instead, it decodes and re-encodes the data, and discards anything
// that it can't decode.
type mask struct {
	hosts, listeners, topics aliases // nil if they are not masked
}

type aliases map[string]string

func newMask(what []string) *mask {
	m := &mask{}
	if slices.Contains(what, "hosts") {
		m.hosts, m.listeners = aliases{}, aliases{}
	}
	if slices.Contains(what, "topics") {
		m.topics = aliases{}
	}
	return m
}

func (m *mask) masksNames() bool { return m.hosts != nil || m.topics != nil }

func (a aliases) aliasFor(prefix, name string) string {
	if a == nil || name == "" || name == "__consumer_offsets" || name == "__transaction_state" {
		return name
	}
	if a[name] == "" {
		a[name] = prefix + strconv.Itoa(len(a)+1)
	}
	return a[name]
}

func (m *mask) topic(name string) string { return m.topics.aliasFor("topic", name) }

// listener returns the alias for a listener name, because a custom name may identify a site.
// Standard protocol names such as SASL_SSL are returned unchanged.
func (m *mask) listener(name string) string {
	if protocol := strings.TrimPrefix(name, "SASL_"); protocol == "PLAINTEXT" || protocol == "SSL" {
		return name
	}
	return m.listeners.aliasFor("LISTENER", name)
}

// path returns a znode's path as it appears in a bundle, or "" if the znode is omitted. Bundles
// omit users, delegation tokens, ACLs, consumers and anything that doesn't belong to Kafka.
func (m *mask) path(path string) string {
	ref := model.ParsePath(path)
	switch ref.Kind {
	case model.UnknownZnode, model.ConsumersZnode, model.DelegationTokenZnode, model.ACLZnode, model.ConfigChangeZnode:
		return ""
	case model.ConfigEntityZnode:
		if ref.Entity != model.ConfigTypeTopics && ref.Entity != model.ConfigTypeBrokers || strings.Count(path, "/") > 3 {
			return ""
		}
		if _, id := model.ParseID(model.ChildName(path)); m.masksNames() && ref.Topic == "" && !id && path != model.BrokerDefaultConfigPath() {
			return ""
		}
	}
	if ref.Topic == "" {
		return path
	}
	parts := strings.Split(path, "/") // a topic is always the third name
	parts[3] = m.topic(parts[3])
	return strings.Join(parts, "/")
}

// paths applies path to each element of list, and leaves out the omitted znodes.
func (m *mask) paths(list []string) []string {
	var masked []string
	for _, path := range list {
		if path = m.path(path); path != "" {
			masked = append(masked, path)
		}
	}
	return masked
}

func (m *mask) changes(before, after *znodes.Tree) (out []bundleZnode) {
	znodes.Diff(before, after, func(z model.Znode) {
		if masked, ok := m.znode(z); ok {
			out = append(out, masked)
		}
	})
	return out
}

// znode returns z as it appears in a bundle. ok is false if the bundle omits it.
func (m *mask) znode(z model.Znode) (masked bundleZnode, ok bool) {
	path := m.path(z.Path)
	if path == "" {
		return masked, false
	}
	return bundleZnode{path, string(m.data(z.Path, z.Data)), z.Stat, z.Missing, z.Err}, true
}

// harmlessValue are values of settings that can't be a name or an address.
var harmlessValue = regexp.MustCompile(`^(?i:true|false|(?:compact|delete|,)+|[-\d:,* ]*|\d\.\d+)$`)

// Tools may add fields of their own to a znode. Kafka's have simple names, and nothing but numbers in them.
var (
	kafkaFields = regexp.MustCompile(`^\w+$`)
	numeric     = regexp.MustCompile(`^(?:null|true|false|[-\d\s",:{}\[\]])*$`)
)

// data returns a znode's data as it should appear in a bundle. If malformed data has to be masked,
// it is replaced with a placeholder that is also malformed.
func (m *mask) data(path string, data []byte) []byte {
	kind := model.ParsePath(path).Kind
	if len(data) == 0 || !m.masksNames() && kind != model.ConfigEntityZnode {
		return data
	}
	var err error
	switch kind {
	case model.ConfigEntityZnode:
		config, secret, readable := model.SecretSettings(path, data)
		if readable && secret == nil && !m.masksNames() {
			return data
		} else if config == nil {
			return []byte("masked")
		}
		maps.DeleteFunc(config, func(name, value string) bool {
			return slices.Contains(secret, name) || m.masksNames() && (!harmlessValue.MatchString(value) || strings.HasPrefix(name, "listener.name."))
		})
		return model.EncodeConfig(config)
	case model.BrokerZnode:
		var b model.BrokerRegistration
		b, err = model.DecodeBroker(path, data)
		for i := range b.Endpoints {
			e := &b.Endpoints[i]
			e.Host, e.Listener = m.hosts.aliasFor("host", e.Host), m.listener(e.Listener)
		}
		b.Rack = m.hosts.aliasFor("rack", b.Rack)
		data = model.EncodeBroker(&b.Broker, max(b.Version, 4), b.JMXPort, 0)
	case model.ReassignPartitionsZnode:
		var list []model.PartitionReassignment
		list, err = model.DecodeReassignPartitions(path, data)
		for i := range list {
			list[i].Topic = m.topic(list[i].Topic)
		}
		data = model.EncodeReassignPartitions(list)
	case model.PreferredReplicaElectionZnode, model.IsrChangeZnode: // they have the same form
		var list []model.TopicPartition
		list, err = model.DecodeIsrChange(path, data)
		for i := range list {
			list[i].Topic = m.topic(list[i].Topic)
		}
		data = model.EncodeIsrChange(list)
	case model.TopicZnode, model.PartitionStateZnode, model.ControllerZnode, model.LogDirEventZnode,
		model.FeatureZnode, model.ProducerIDBlockZnode, model.MigrationZnode: // numbers and ids
		var fields map[string]json.RawMessage
		if err = json.Unmarshal(data, &fields); err == nil {
			maps.DeleteFunc(fields, func(name string, value json.RawMessage) bool {
				return !kafkaFields.MatchString(name) || !numeric.Match(value) && name != "topic_id" && string(value) != `"kstate"` // see EncodeOutsider
			})
			data, err = json.Marshal(fields)
		}
	case model.ControllerEpochZnode:
		_, err = model.DecodeControllerEpoch(path, data)
	case model.ClusterIDZnode:
		data = model.EncodeClusterID("masked")
	default: // some clients put their address into znodes that need no data
		return nil
	}
	if err != nil {
		return []byte("masked")
	}
	return data
}

// line converts e to a line of a bundle's history. If masking is on, free text is removed. The
// line's What field is empty if nothing remains to be shown.
func (m *mask) line(e *Entry) bundleLine {
	l, r := bundleLine{Line: *lineOf(e)}, query.Record{Record: &e.Record}
	if _, ok := e.Step.(*model.End); ok {
		l.Type = "end"
	} else if _, ok := e.Input.(*model.Remarked); ok {
		l.Type = "remark"
	}
	if r.ChangesZnodes() || r.Writes() && e.Result != nil && !r.Bad() {
		l.Type, l.Who = "write", cmp.Or(l.Who, map[bool]string{true: "somebody", false: "the controller"}[r.ChangesZnodes()])
		for _, path := range r.Paths() {
			if path = m.path(path); path != "" {
				l.Paths = append(l.Paths, path)
			}
		}
	}
	switch {
	case l.Type == "write" && l.Paths == nil:
		l.Line = Line{At: l.At}
	case !m.masksNames():
	case l.Type == "write":
		l.What = "changed " + model.FirstOf(l.Paths, 3, ", ")
	case l.Type == "transition":
		topic := r.Parts().Topic
		l.Subject, l.Reason = m.topic(topic)+l.Subject[len(topic):], ""
		l.What = l.Subject + " " + l.From + " -> " + l.To
	case l.Type == "event" || l.Type == "end":
		l.What = l.What[:strings.IndexAny(l.What+"(", "(:")]
	case l.Type == "doubt":
		l.What = "part of this recording is damaged or missing"
	default:
		l.Line = Line{At: l.At}
	}
	return l
}
