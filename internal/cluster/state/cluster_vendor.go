package state

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"kstate/internal/config"
	"kstate/model"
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
	return len(s.registered) > 0 && !slices.ContainsFunc(s.cluster.Brokers(), func(b model.Broker) bool { return VendorProtocol(&b) == "" })
}

// decodeVendorBroker decodes a broker registration that is valid except for a vendor's security
// protocols. The znode must be ephemeral, which shows that a running broker wrote it.
func decodeVendorBroker(z *model.Znode) (reg model.BrokerRegistration, ok bool) {
	const protocolsField = "listener_security_protocol_map"
	var fields map[string]json.RawMessage
	var listed struct {
		Endpoints []string
		Protocols map[string]string `json:"listener_security_protocol_map"`
	}
	if z.Stat.EphemeralOwner == 0 || json.Unmarshal(z.Data, &fields) != nil || json.Unmarshal(z.Data, &listed) != nil || fields == nil {
		return reg, false
	}
	if listed.Protocols == nil { // before version 4, a listener has the name of its protocol
		listed.Protocols = map[string]string{}
		for _, endpoint := range listed.Endpoints {
			name, _, _ := strings.Cut(strings.ToUpper(endpoint), "://")
			listed.Protocols[name] = name
		}
	}
	readable := maps.Clone(listed.Protocols)
	for listener := range readable {
		readable[listener] = apacheProtocols[0]
	}
	fields[protocolsField], _ = json.Marshal(readable) // both were JSON before
	data, _ := json.Marshal(fields)
	reg, err := model.DecodeBroker(z.Path, data)
	for i := range reg.Endpoints {
		reg.Endpoints[i].Protocol = strings.ToUpper(listed.Protocols[reg.Endpoints[i].Listener])
	}
	return reg, err == nil && VendorProtocol(&reg.Broker) != ""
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
	if on, set := DeletionFlag(s.data(model.TopicDeletionFlagPath)); set {
		return on, model.TopicDeletionFlagPath
	}
	return s.config.DeleteTopicEnable(), config.DeleteTopicEnable
}

// applyDeletionFlag stores /topic_deletion_flag and rechecks the topics queued for deletion.
func (s *Cluster) applyDeletionFlag(z *model.Znode) {
	s.storeRaw(z)
	for _, name := range s.cluster.TopicsToBeDeleted.Slice() {
		s.judge(s.entry(name))
	}
}
