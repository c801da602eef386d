package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model"
)

// Kinds of findings about followers for which waiting does not help.
const (
	FollowerNotFetching Kind = "follower-not-fetching"
	LogNotReplicating   Kind = "log-not-replicating"
	ISRNotExpanding     Kind = "isr-not-expanding"
)

var stalledFollowerRules = []Rule{
	stalledFollowerRule(FollowerNotFetching, "with `--ask-brokers`: a follower is out of sync and did not reduce its lag between "+
		"two checks. If it received records, it is too slow. If it received none, also check the network, TLS, authentication "+
		"and ACLs"),
	stalledFollowerRule(LogNotReplicating, "with `--ask-brokers`: some of a follower's logs are stalled while it fetches others from the "+
		"same leader. Either it is slow, or its log or the leader's is damaged"),
	stalledFollowerRule(ISRNotExpanding, "with `--ask-brokers`: a follower has caught up, but the leader is not adding it to the ISR. "+
		"Usually the leader can't reach the controller"),
}

func stalledFollowerRule(kind Kind, means string) Rule {
	return Rule{
		Kind: kind, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: means, BeyondCopies: true,
		Cluster: func(r *finder) {
			for _, b := range r.stalls().list {
				if b.kind == kind {
					f := model.Finding{Broker: &b.ends[0], Brokers: b.ends, Reported: &model.Reported{Partitions: partitionNames(b.partitions)}}
					headline, details := r.describeStall(b)
					detailed(r.add(f, "%s", headline), ": %s", details)
				}
			}
		},
		Root: func(f *model.Finding) string { return stallRoot(kind, f.Brokers) },
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			b := e.stalls().byRoot[rootName(f)]
			x.Evidence = e.logEndEvidence(b.partitions[0])
		},
		Remedies: []Proposer{each(func(adv *adviser, f *model.Finding) []Plan {
			return adv.stallRemedies(adv.stalls().byRoot[rootName(f)])
		})},
	}
}

// lagCauseRoot returns the Finding.Because value for a finding about tp's out-of-sync replicas, or
// "" if the cause of their lag is unknown.
func (r *finder) lagCauseRoot(tp model.TopicPartition, p *model.Partition, out []int32) string {
	for _, id := range out {
		if a, cut := r.cutOff(p, id); cut {
			return rootOf(AddressNotRoutable, a.broker)
		}
		if old, found := r.tooOldToCopy(p, id); found {
			return rootOf(ProtocolUnsupported, old)
		}
		if len(r.rateLimits(tp, p.Leader(), id)) > 0 {
			return throttleRoot(tp.Topic)
		}
	}
	return r.stallOf(tp, out...).root()
}

func throttleRoot(topic string) string { return "throttle:" + topic }
