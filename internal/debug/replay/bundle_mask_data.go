package replay

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"kstate/model"
)

// This file masks the names and secrets in the data of a bundle's znodes.

// data returns a znode's data as it should appear in a bundle. If malformed data has to be masked,
// it is replaced with a placeholder that is also malformed.
func (m *mask) data(path string, data []byte) []byte {
	kind := model.ParsePath(path).Kind
	switch {
	case len(data) == 0:
		return data
	case model.HasForeignData(path):
		return nil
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
		isKstateMarker := string(value) == `"kstate"` // see model.EncodeBrokerless
		hasSafeValue := numericJSON.Match(value) || name == "topic_id" || isKstateMarker
		return !simpleFieldName.MatchString(name) || !hasSafeValue
	})
	return json.Marshal(fields)
}
