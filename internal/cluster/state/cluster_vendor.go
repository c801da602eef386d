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

// VendorProtocol is a security protocol of a broker that Apache Kafka does not know, such as
// PLAINTEXTSASL of Hortonworks; empty if it has none. Apache Kafka can't read such a registration.
func VendorProtocol(b *model.Broker) string {
	for _, e := range b.Endpoints {
		if e.Protocol != "" && !slices.Contains(apacheProtocols, e.Protocol) {
			return e.Protocol
		}
	}
	return ""
}

// RunsVendorRelease tells whether the controller has a VendorProtocol itself or, if there is none,
// whether every broker has. Then what Apache Kafka would make of the registrations is no guide.
func (s *Cluster) RunsVendorRelease() bool {
	if b, known := s.registered[s.Controller().ID]; known {
		return VendorProtocol(&b) != ""
	}
	return len(s.registered) > 0 && !slices.ContainsFunc(s.cluster.Brokers(), func(b model.Broker) bool { return VendorProtocol(&b) == "" })
}

// decodeVendorBroker reads a registration of which only the security protocols are unknown. A running
// broker has written it, or it would belong to no session.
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

// DeletionFlag reads /topic_deletion_flag. In LinkedIn's Kafka it wins over delete.topic.enable, if it
// is true or false. Apache Kafka neither writes nor reads it.
// LinkedIn's Kafka: KafkaController.processTopicDeletionFlagChange.
func DeletionFlag(data []byte) (on, set bool) {
	on = strings.EqualFold(string(data), "true")
	return on, on || strings.EqualFold(string(data), "false")
}

// DeletionSwitch tells whether the controller deletes topics, and names what decides that.
func (s *Cluster) DeletionSwitch() (on bool, name string) {
	if on, set := DeletionFlag(s.data(model.TopicDeletionFlagPath)); set {
		return on, model.TopicDeletionFlagPath
	}
	return s.config.DeleteTopicEnable(), config.DeleteTopicEnable
}

// applyDeletionFlag handles /topic_deletion_flag.
func (s *Cluster) applyDeletionFlag(z *model.Znode) {
	s.keep(z)
	for _, name := range s.cluster.TopicsToBeDeleted.Slice() {
		s.judge(s.entry(name))
	}
}
