package replay

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"kstate/model/znode"
)

// This file prepares the data of znodes for sharing in a bundle. Secrets are always removed. If the
// user asked for it, host and topic names are also replaced with aliases, such as "host1".

// maskData returns a znode's data as it should appear in a bundle. If malformed data has to be masked,
// it is replaced with a placeholder that is also malformed.
func (m *masker) maskData(path string, data []byte) []byte {
	kind := znode.ParsePath(path).Kind
	switch {
	case len(data) == 0:
		return data
	case znode.HasForeignData(path): // Another application wrote it, so it may hold secrets.
		return nil
	case kind == znode.ConfigEntityKind:
		return m.maskConfigZnode(path, data)
	case !m.masksNames():
		return data
	}

	masked, err := m.reencode(kind, path, data)
	if err != nil {
		return []byte(maskedText)
	}
	return masked
}

// maskConfigZnode removes the secrets from a topic's or broker's config. If names are masked, it also
// removes the settings that could contain one.
func (m *masker) maskConfigZnode(path string, data []byte) []byte {
	settings, secretKeys, isReadable := znode.SecretSettings(path, data)
	hasNoSecrets := isReadable && secretKeys == nil
	if hasNoSecrets && !m.masksNames() {
		return data
	}
	if settings == nil { // The data is malformed.
		return []byte(maskedText)
	}

	maps.DeleteFunc(settings, func(key, value string) bool {
		if slices.Contains(secretKeys, key) {
			return true
		}
		keyNamesListener := strings.HasPrefix(key, "listener.name.")
		return m.masksNames() && (keyNamesListener || !safeSettingValue.MatchString(value))
	})
	return znode.EncodeConfig(settings)
}

// reencode decodes a znode's data and encodes it again, with aliases in place of the names.
func (m *masker) reencode(kind znode.Kind, path string, data []byte) ([]byte, error) {
	switch kind {
	case znode.BrokerKind:
		return m.maskRegistration(path, data)
	case znode.ReassignPartitionsKind:
		return m.maskReassignments(path, data)
	case znode.PreferredReplicaElectionKind, znode.IsrChangeKind:
		return m.maskPartitionList(path, data)
	case znode.TopicKind, znode.PartitionStateKind, znode.ControllerKind, znode.LogDirEventKind,
		znode.FeatureKind, znode.ProducerIDBlockKind, znode.MigrationKind:
		return keepNumericFields(data)
	case znode.ControllerEpochKind:
		_, err := znode.DecodeControllerEpoch(path, data) // Valid data is only a number.
		return data, err
	case znode.ClusterIDKind:
		return znode.EncodeClusterID(maskedText), nil
	}

	// The other znodes need no data, but some clients store their address in them.
	return nil, nil
}

// maskRegistration masks the hosts, listeners and rack in a broker's registration.
func (m *masker) maskRegistration(path string, data []byte) ([]byte, error) {
	reg, err := znode.DecodeBroker(path, data)
	if err != nil {
		return nil, err
	}

	for i := range reg.Endpoints {
		endpoint := &reg.Endpoints[i]
		endpoint.Host = m.maskHost(endpoint.Host)
		endpoint.Listener = m.maskListener(endpoint.Listener)
	}
	reg.Rack = m.maskRack(reg.Rack)

	const (
		listenerNamesVersion = 4 // the first version of the znode that has listener names
		noTimestamp          = 0
	)
	return znode.EncodeBroker(&reg.Broker, max(reg.Version, listenerNamesVersion), reg.JMXPort, noTimestamp), nil
}

func (m *masker) maskReassignments(path string, data []byte) ([]byte, error) {
	reassignments, err := znode.DecodeReassignPartitions(path, data)
	if err != nil {
		return nil, err
	}

	for i := range reassignments {
		reassignments[i].Topic = m.maskTopic(reassignments[i].Topic)
	}
	return znode.EncodeReassignPartitions(reassignments), nil
}

// maskPartitionList masks an ISR change notification or a request for a preferred replica election.
// The two have the same format.
func (m *masker) maskPartitionList(path string, data []byte) ([]byte, error) {
	partitions, err := znode.DecodeIsrChange(path, data)
	if err != nil {
		return nil, err
	}

	for i := range partitions {
		partitions[i].Topic = m.maskTopic(partitions[i].Topic)
	}
	return znode.EncodeIsrChange(partitions), nil
}

var (
	simpleFieldName = regexp.MustCompile(`^\w+$`)

	// numericJSON matches JSON that has no letters except in null, true and false, such as {"0":[1,2]}.
	numericJSON = regexp.MustCompile(`^(?:null|true|false|[-\d\s",:{}\[\]])*$`)
)

// keepNumericFields filters a JSON object in which Kafka stores only numbers and IDs, under simple
// field names. Other tools may have added fields, and those could contain anything.
func keepNumericFields(data []byte) ([]byte, error) {
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(data, &fields); err != nil {
		return nil, err
	}

	maps.DeleteFunc(fields, func(name string, value json.RawMessage) bool {
		namesKstate := string(value) == `"kstate"` // kstate's own controller adds "by":"kstate" to /controller
		hasSafeValue := numericJSON.Match(value) || name == "topic_id" || namesKstate
		return !simpleFieldName.MatchString(name) || !hasSafeValue
	})
	return json.Marshal(fields)
}
