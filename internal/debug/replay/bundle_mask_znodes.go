package replay

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// This file decides which znodes go into a bundle, and masks the names and secrets in their paths
// and data.

// changes returns the znodes that differ between two trees, as they appear in a bundle.
func (m *mask) changes(before, after *znodes.Tree) []bundleZnode {
	var changed []bundleZnode
	znodes.Diff(before, after, func(z model.Znode) {
		if masked, ok := m.znode(z); ok {
			changed = append(changed, masked)
		}
	})
	return changed
}

// znode returns z as it appears in a bundle. ok is false if the bundle omits it.
func (m *mask) znode(z model.Znode) (masked bundleZnode, ok bool) {
	path, ok := m.path(z.Path)
	if !ok {
		return bundleZnode{}, false
	}

	data := m.data(z.Path, z.Data)
	return bundleZnode{Path: path, Data: string(data), Stat: z.Stat, Missing: z.Missing, Err: z.Err}, true
}

// paths masks each path in list, and leaves out those of omitted znodes.
func (m *mask) paths(list []string) []string {
	var kept []string
	for _, path := range list {
		if masked, ok := m.path(path); ok {
			kept = append(kept, masked)
		}
	}
	return kept
}

// entityDepth is the depth of a topic's or a config entity's name in a path, as in
// /brokers/topics/orders, /admin/delete_topics/orders and /config/brokers/1.
const entityDepth = 3

// path returns a znode's path as it appears in a bundle. ok is false if the bundle omits the znode.
func (m *mask) path(path string) (masked string, ok bool) {
	ref := model.ParsePath(path)
	if path == "" || m.omits(path, ref) {
		return "", false
	}
	if ref.Topic == "" {
		return path, true
	}

	parts := strings.Split(path, "/")
	parts[entityDepth] = m.topic(parts[entityDepth])
	return strings.Join(parts, "/"), true
}

// omits reports whether a bundle leaves out the znode at path. Bundles omit users, delegation
// tokens, ACLs, consumers and anything that doesn't belong to Kafka.
func (m *mask) omits(path string, ref model.ZnodeRef) bool {
	switch ref.Kind {
	case model.UnknownZnode, model.ConsumersZnode, model.DelegationTokenZnode, model.ACLZnode, model.ConfigChangeZnode:
		return true
	case model.ConfigEntityZnode:
		return m.omitsConfig(path, ref)
	}
	return false
}

func (m *mask) omitsConfig(path string, ref model.ZnodeRef) bool {
	isTopicOrBroker := ref.Entity == model.ConfigTypeTopics || ref.Entity == model.ConfigTypeBrokers
	if !isTopicOrBroker || strings.Count(path, "/") > entityDepth {
		return true
	}

	// A child of /config/brokers that is neither a broker ID nor the default could have any name,
	// and there is no alias for it.
	_, isBrokerID := model.ParseID(model.ChildName(path))
	hasSafeName := ref.Topic != "" || isBrokerID || path == model.BrokerDefaultConfigPath()
	return m.masksNames() && !hasSafeName
}

// data returns a znode's data as it should appear in a bundle. If malformed data has to be masked,
// it is replaced with a placeholder that is also malformed.
func (m *mask) data(path string, data []byte) []byte {
	kind := model.ParsePath(path).Kind
	switch {
	case len(data) == 0:
		return data
	case kind == model.ConfigEntityZnode:
		return m.configData(path, data)
	case !m.masksNames():
		return data
	}

	masked, err := m.reencode(kind, path, data)
	if err != nil {
		return []byte(maskedText)
	}
	return masked
}

// harmlessValue matches the values of settings that can't be a name or an address: booleans,
// cleanup policies, numbers and lists of numbers.
var harmlessValue = regexp.MustCompile(`^(?i:true|false|(?:compact|delete|,)+|[-\d:,* ]*|\d\.\d+)$`)

// configData removes the secrets from a config znode. If names are masked, it also removes the
// settings that could contain one.
func (m *mask) configData(path string, data []byte) []byte {
	config, secrets, readable := model.SecretSettings(path, data)
	if readable && secrets == nil && !m.masksNames() {
		return data
	}
	if config == nil {
		return []byte(maskedText)
	}

	maps.DeleteFunc(config, func(name, value string) bool {
		if slices.Contains(secrets, name) {
			return true
		}
		return m.masksNames() && (!harmlessValue.MatchString(value) || strings.HasPrefix(name, "listener.name."))
	})
	return model.EncodeConfig(config)
}

// reencode decodes a znode's data and encodes it again, with aliases in place of the names.
func (m *mask) reencode(kind model.ZnodeKind, path string, data []byte) ([]byte, error) {
	switch kind {
	case model.BrokerZnode:
		return m.registrationData(path, data)
	case model.ReassignPartitionsZnode:
		reassignments, err := model.DecodeReassignPartitions(path, data)
		for i := range reassignments {
			reassignments[i].Topic = m.topic(reassignments[i].Topic)
		}
		return model.EncodeReassignPartitions(reassignments), err
	case model.PreferredReplicaElectionZnode, model.IsrChangeZnode: // These have the same format.
		partitions, err := model.DecodeIsrChange(path, data)
		for i := range partitions {
			partitions[i].Topic = m.topic(partitions[i].Topic)
		}
		return model.EncodeIsrChange(partitions), err
	case model.TopicZnode, model.PartitionStateZnode, model.ControllerZnode, model.LogDirEventZnode,
		model.FeatureZnode, model.ProducerIDBlockZnode, model.MigrationZnode:
		return keepNumericFields(data)
	case model.ControllerEpochZnode:
		_, err := model.DecodeControllerEpoch(path, data)
		return data, err
	case model.ClusterIDZnode:
		return model.EncodeClusterID(maskedText), nil
	}

	// The other znodes need no data, but some clients store their address in them.
	return nil, nil
}

// registrationData masks the hosts, listeners and rack in a broker's registration.
func (m *mask) registrationData(path string, data []byte) ([]byte, error) {
	b, err := model.DecodeBroker(path, data)
	for i := range b.Endpoints {
		endpoint := &b.Endpoints[i]
		endpoint.Host = m.hosts.aliasFor("host", endpoint.Host)
		endpoint.Listener = m.listener(endpoint.Listener)
	}
	b.Rack = m.hosts.aliasFor("rack", b.Rack)

	const listenerNamesVersion = 4 // the first version of the znode that has listener names
	return model.EncodeBroker(&b.Broker, max(b.Version, listenerNamesVersion), b.JMXPort, 0), err
}

var (
	simpleFieldName = regexp.MustCompile(`^\w+$`)
	numericJSON     = regexp.MustCompile(`^(?:null|true|false|[-\d\s",:{}\[\]])*$`)
)

// keepNumericFields filters a JSON object in which Kafka stores only numbers and IDs, under simple
// field names. Other tools may have added fields, and those could contain anything.
func keepNumericFields(data []byte) ([]byte, error) {
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(data, &fields); err != nil {
		return nil, err
	}

	maps.DeleteFunc(fields, func(name string, value json.RawMessage) bool {
		isKstateMarker := string(value) == `"kstate"` // see model.EncodeOutsider
		hasSafeValue := numericJSON.Match(value) || name == "topic_id" || isKstateMarker
		return !simpleFieldName.MatchString(name) || !hasSafeValue
	})
	return json.Marshal(fields)
}
