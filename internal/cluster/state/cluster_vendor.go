package state

import (
	"encoding/json"
	"slices"
	"strings"

	"kstate/internal/config"
	"kstate/model"
	"kstate/model/znode"
)

// apacheProtocols are the security protocols that Apache Kafka knows.
var apacheProtocols = []string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}

// VendorProtocol returns a security protocol of b that Apache Kafka doesn't support, such as Hortonworks'
// PLAINTEXTSASL, or "" if there is none. Apache Kafka can't parse a registration that uses one.
func VendorProtocol(b *model.Broker) string {
	for _, e := range b.Endpoints {
		if e.Protocol != "" && !slices.Contains(apacheProtocols, e.Protocol) {
			return e.Protocol
		}
	}
	return ""
}

// RunsVendorRelease reports whether the cluster runs a vendor's distribution of Kafka. The evidence
// is a vendor-specific security protocol in the controller's broker registration (see
// VendorProtocol). If no controller is registered, every broker must use such a protocol. In a
// vendor's cluster, it doesn't matter that Apache Kafka can't parse the registrations.
func (s *Cluster) RunsVendorRelease() bool {
	if b, known := s.registered[s.Controller().ID]; known {
		return VendorProtocol(&b) != ""
	}

	usesOnlyApacheProtocols := func(b model.Broker) bool { return VendorProtocol(&b) == "" }
	return len(s.registered) > 0 && !slices.ContainsFunc(s.cluster.Brokers(), usesOnlyApacheProtocols)
}

// decodeVendorBroker decodes a broker registration that is valid except for a vendor's security
// protocols. The znode must be ephemeral, which shows that a running broker wrote it.
//
// znode.DecodeBroker rejects unknown protocols, as Apache Kafka does. So decodeVendorBroker swaps
// each protocol for PLAINTEXT, decodes the result, and then puts the real protocols back.
func decodeVendorBroker(z *model.Znode) (reg znode.BrokerRegistration, ok bool) {
	if z.Stat.EphemeralOwner == 0 {
		return reg, false
	}
	var fields map[string]json.RawMessage
	if json.Unmarshal(z.Data, &fields) != nil || fields == nil {
		return reg, false
	}
	protocols, ok := decodeListenerProtocols(z.Data)
	if !ok {
		return reg, false
	}

	substitutes := map[string]string{}
	for listener := range protocols {
		substitutes[listener] = "PLAINTEXT"
	}

	// Marshaling can't fail, because the values are strings or came from valid JSON.
	fields["listener_security_protocol_map"], _ = json.Marshal(substitutes)
	data, _ := json.Marshal(fields)

	reg, err := znode.DecodeBroker(z.Path, data)
	for i := range reg.Endpoints {
		endpoint := &reg.Endpoints[i]
		endpoint.Protocol = strings.ToUpper(protocols[endpoint.Listener])
	}
	return reg, err == nil && VendorProtocol(&reg.Broker) != ""
}

// decodeListenerProtocols returns the security protocol of each listener in a broker registration.
func decodeListenerProtocols(data []byte) (protocols map[string]string, ok bool) {
	var registration struct {
		Endpoints []string
		Protocols map[string]string `json:"listener_security_protocol_map"`
	}
	if json.Unmarshal(data, &registration) != nil {
		return nil, false
	}
	if registration.Protocols != nil {
		return registration.Protocols, true
	}

	// Before version 4 of the format, each listener is named after its protocol.
	protocols = map[string]string{}
	for _, endpoint := range registration.Endpoints {
		name, _, _ := strings.Cut(strings.ToUpper(endpoint), "://")
		protocols[name] = name
	}
	return protocols, true
}

// DeletionFlag parses the content of /topic_deletion_flag. In LinkedIn's Kafka, a value of true or
// false overrides delete.topic.enable. Apache Kafka doesn't use this znode. LinkedIn's
// Kafka: KafkaController.processTopicDeletionFlagChange.
func DeletionFlag(data []byte) (on, set bool) {
	on = strings.EqualFold(string(data), "true")
	return on, on || strings.EqualFold(string(data), "false")
}

// DeletionSwitch reports whether topic deletion is enabled and returns the name of the setting or
// znode that controls it.
func (s *Cluster) DeletionSwitch() (on bool, name string) {
	if on, set := DeletionFlag(s.znodeData(znode.TopicDeletionFlagPath)); set {
		return on, znode.TopicDeletionFlagPath
	}
	return s.config.DeleteTopicEnable(), config.DeleteTopicEnable
}

// applyDeletionFlag stores /topic_deletion_flag and rechecks the topics queued for deletion.
func (s *Cluster) applyDeletionFlag(z *model.Znode) {
	s.storeRaw(z)
	for _, name := range s.cluster.TopicsToBeDeleted.Slice() {
		s.updateDeletionEligibility(s.findTopic(name))
	}
}
