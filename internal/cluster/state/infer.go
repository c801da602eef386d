package state

import (
	"bytes"
	"iter"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// Infer guesses a cluster's Config from the data formats of its znodes. The input should include /controller,
// /feature, the broker registrations and some topics. Paths must not include the chroot.
func Infer(znodes iter.Seq2[string, []byte]) Config {
	var seen formats
	for path, data := range znodes {
		seen.add(path, data)
	}
	c := DefaultConfig()
	c.Inferred = Inferred{Release: seen.release(), Listener: model.CommonListener(seen.brokers),
		Protocol: seen.protocol().String()}
	return c
}

// InferTree is like Infer but reads an in-memory tree. It is called every second, so it decodes as
// few topics as possible. After the first topic, it decodes only those that appear to have a topic
// ID or use the Kafka 2.4 format.
func InferTree(t *znodes.Tree) Config {
	return Infer(func(yield func(string, []byte) bool) {
		visit := func(path string, n *znodes.Node) bool { return yield(path, n.Data) }
		t.Walk(model.FeaturePath, visit)
		t.Walk(model.ControllerPath, visit)
		t.Walk(model.BrokerIDsPath, visit)
		topics, first, seen24 := t.Find(model.TopicsPath), true, false
		if topics == nil {
			return
		}
		for name, n := range topics.Children() {
			since24 := !seen24 && bytes.Contains(n.Data, []byte("adding_replicas"))
			if first || since24 || bytes.Contains(n.Data, []byte("topic_id")) {
				visit(model.TopicPath(name), n)
				if a, _, _ := model.DecodeTopic("", n.Data); !a.ID.IsZero() {
					return
				}
			}
			first, seen24 = false, seen24 || since24
		}
	})
}

// formats collects the evidence that znode formats give about the Kafka release that wrote them.
type formats struct {
	brokers                   []model.Broker
	topics, topicID, features bool
	controller                int32 // the version of a broker's /controller; 0 if there is none
	since                     model.InterBrokerProtocol
	finalized                 *model.FinalizedFeatures // nil unless /feature can be decoded
}

func (f *formats) add(path string, data []byte) {
	switch kind := model.ParsePath(path).Kind; {
	case kind == model.BrokerZnode:
		if reg, err := model.DecodeBroker(path, data); err == nil {
			f.brokers = append(f.brokers, reg.Broker)
			f.needs(reg.Version >= 5, model.IBP_2_7_IV0)
		}
	case path == model.FeaturePath:
		features, err := model.DecodeFeatures(path, data)
		f.features = true
		if err == nil {
			f.finalized = &features
		}
		f.needs(true, model.IBP_2_7_IV0)
		f.needs(err == nil && features.Version >= 2, model.IBP_3_3_IV0)
	case path == model.ControllerPath:
		if reg, err := model.DecodeControllerRegistration(path, data); err == nil && !reg.Outsider {
			f.controller = reg.Version
			f.needs(reg.Version >= 2, model.IBP_3_4_IV0)
		}
	case kind == model.TopicZnode && !f.topicID:
		a, _, err := model.DecodeTopic(path, data)
		f.topics, f.topicID = true, err == nil && !a.ID.IsZero()
		f.needs(a.Version >= 2, model.IBP_2_4_IV0)
		f.needs(f.topicID, model.IBP_2_8_IV0) // version 3 without an id may be the work of a tool
	}
}

// protocol returns the newest inter-broker protocol that is consistent with the znode formats. It
// trusts /feature more than the topic znodes. Each new controller updates /feature to match its own
// protocol, whereas topic znodes keep their old format.
// Kafka: KafkaController.maybeSetupFeatureVersioning.
func (f *formats) protocol() model.InterBrokerProtocol {
	guess := model.GuessProtocol(f.topics, f.topicID, f.features)
	switch {
	case f.finalized == nil:
		return guess
	case f.finalized.Status == model.FeaturesDisabled:
		return model.IBP_2_6_IV0
	case f.finalized.Version < model.IBP_3_3_IV0.FeatureZnodeVersion():
		return min(guess, model.IBP_3_2_IV0)
	}
	return model.LatestIBP
}

// needs records that the cluster runs at least release v, provided that the first argument is true.
func (f *formats) needs(seen bool, v model.InterBrokerProtocol) {
	if seen {
		f.since = max(f.since, v)
	}
}

// release returns the range of Kafka releases that is consistent with the znode formats. Only znodes written
// by the current controller can set an upper bound. Controllers create /feature from Kafka 2.7 on and write
// version 2 of /controller from 3.4 on, whatever their inter-broker protocol.
func (f *formats) release() model.Release {
	r := model.Release{}.Since(f.since)
	if f.controller == 1 {
		r = r.Until(model.IBP_3_3_IV0)
		if !f.features {
			r = r.Until(model.IBP_2_6_IV0)
		}
	}
	return r
}
