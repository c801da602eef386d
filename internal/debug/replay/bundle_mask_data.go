package replay

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"kstate/model/znode"
)

// This file masks the names and secrets in the data of a bundle's znodes.

// data returns a znode's data as it should appear in a bundle. If malformed data has to be masked,
// it is replaced with a placeholder that is also malformed.
func (m *mask) data(path string, data []byte) []byte {
	kind := znode.ParsePath(path).Kind
	switch {
	case len(data) == 0:
		return data
	case znode.HasForeignData(path):
		return nil
	case kind == znode.ConfigEntityKind:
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
	config, secrets, readable := znode.SecretSettings(path, data)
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
	return znode.EncodeConfig(config)
}

// reencode decodes a znode's data and encodes it again, with aliases in place of the names.
func (m *mask) reencode(kind znode.Kind, path string, data []byte) ([]byte, error) {
	switch kind {
	case znode.BrokerKind:
		return m.registrationData(path, data)
	case znode.ReassignPartitionsKind:
		reassignments, err := znode.DecodeReassignPartitions(path, data)
		for i := range reassignments {
			reassignments[i].Topic = m.topic(reassignments[i].Topic)
		}
		return znode.EncodeReassignPartitions(reassignments), err
	case znode.PreferredReplicaElectionKind, znode.IsrChangeKind: // These have the same format.
		partitions, err := znode.DecodeIsrChange(path, data)
		for i := range partitions {
			partitions[i].Topic = m.topic(partitions[i].Topic)
		}
		return znode.EncodeIsrChange(partitions), err
	case znode.TopicKind, znode.PartitionStateKind, znode.ControllerKind, znode.LogDirEventKind,
		znode.FeatureKind, znode.ProducerIDBlockKind, znode.MigrationKind:
		return keepNumericFields(data)
	case znode.ControllerEpochKind:
		_, err := znode.DecodeControllerEpoch(path, data)
		return data, err
	case znode.ClusterIDKind:
		return znode.EncodeClusterID(maskedText), nil
	}

	// The other znodes need no data, but some clients store their address in them.
	return nil, nil
}

// registrationData masks the hosts, listeners and rack in a broker's registration.
func (m *mask) registrationData(path string, data []byte) ([]byte, error) {
	b, err := znode.DecodeBroker(path, data)
	for i := range b.Endpoints {
		endpoint := &b.Endpoints[i]
		endpoint.Host = m.hosts.aliasFor("host", endpoint.Host)
		endpoint.Listener = m.listener(endpoint.Listener)
	}
	b.Rack = m.hosts.aliasFor("rack", b.Rack)

	const listenerNamesVersion = 4 // the first version of the znode that has listener names
	return znode.EncodeBroker(&b.Broker, max(b.Version, listenerNamesVersion), b.JMXPort, 0), err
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
		isKstateMarker := string(value) == `"kstate"` // see znode.EncodeBrokerless
		hasSafeValue := numericJSON.Match(value) || name == "topic_id" || isKstateMarker
		return !simpleFieldName.MatchString(name) || !hasSafeValue
	})
	return json.Marshal(fields)
}
