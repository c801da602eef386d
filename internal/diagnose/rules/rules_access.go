package rules

import (
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Kinds of findings about what kstate could see.
const (
	ReadFailed   Kind = "read-failed"
	NoPermission Kind = "no-permission"
	EmptyCluster Kind = "empty-cluster"
	WrongChroot  Kind = "wrong-chroot"
)

const (
	noPermissionFor = "kstate has no permission to read "
	logIn           = "authenticate to ZooKeeper as the brokers do, by passing their files with --properties and --jaas"
)

var accessRules = []Rule{
	{
		Kind: ReadFailed, Severity: model.SeverityWarning, Needs: state.Znodes, ByPath: true,
		Means: "ZooKeeper returned an error for a znode when the tree was exported, so its contents are unknown", Many: "znodes could not be read",
		Cluster: func(r *finder) {
			for _, bad := range r.kept().errors {
				if bad.Failed {
					r.add(ofZnode(bad.Path), "%s", bad.Err)
				}
			}
		},
		Advice: "export the tree again",
	},
	{
		Kind: NoPermission, Severity: model.SeverityWarning, Needs: state.Znodes, ByPath: true,
		Means:  "kstate has no permission to read a znode, so its contents are unknown (info for `/config/brokers` and `/config/users`, which Kafka hides from all but the brokers, and for znodes that no rule needs)",
		Many:   "znodes cannot be read without permission",
		Advice: logIn,
		Cluster: func(r *finder) {
			for _, bad := range r.kept().errors {
				if !bad.Refused || bad.Failed {
					continue
				}
				f := r.add(ofZnode(bad.Path), "%s", noPermissionFor+bad.Path)
				if bad.HiddenByKafka() {
					f.Severity = model.SeverityInfo
				}
			}
		},
	},
	{
		Kind: EmptyCluster, Severity: model.SeverityWarning, Needs: state.LiveBrokers | state.TopicNames,
		Means: "there are no brokers or topics",
		Cluster: func(r *finder) {
			if r.isEmpty() && !r.knows(state.ControllerMemory) { // the memory is also empty during a failover
				r.add(model.Finding{}, "there are no brokers or topics")
			}
		},
	},
	{
		Kind: WrongChroot, Severity: model.SeverityError, Needs: state.LiveBrokers | state.TopicNames,
		Means: "there are no brokers or topics here, but other chroots have some",
		Cluster: func(r *finder) {
			if others := r.facts.Chroots; r.isEmpty() && len(others) > 0 {
				r.add(model.Finding{Candidates: others}, "there are no brokers or topics here. Is the chroot wrong? There are clusters under %s", model.FirstOf(others, numbersShown, ", "))
			}
		},
		Advice: "append your cluster's chroot to --zookeeper",
	},
}

// An uncounted records how many topics and partitions were left out of a cluster-wide total because
// their znodes can't be read.
type uncounted struct {
	topics  int  // whose own znodes cannot be read
	states  int  // that ZooKeeper has not shown
	refused bool // some of it may be in order
}

func (u *uncounted) addTopic(c *knownCluster, t *model.Topic) {
	if t.Unreadable != "" {
		u.topics++
		u.refused = u.refused || c.lookup(model.TopicPath(t.Name)).Version == nil
	}
}

// addState tallies p if its state znode couldn't be read, and reports whether it did so.
func (u *uncounted) addState(p *model.Partition) bool {
	if p.IsUnseen() {
		u.states, u.refused = u.states+1, true
	}
	return p.IsUnseen()
}

func (u *uncounted) String() string {
	var parts []string
	if u.topics > 0 {
		parts = append(parts, model.Plural(u.topics, "topic"))
	}
	if u.states > 0 {
		parts = append(parts, "the state of "+model.Plural(u.states, "partition"))
	}
	return strings.Join(parts, " and ")
}

// remark returns a note to append to the count, such as " (excluding 2 topics that cannot be
// read)", or "" if nothing was left out.
func (u *uncounted) remark() string {
	if u.topics+u.states == 0 {
		return ""
	}
	return " (excluding " + u.String() + " that cannot be read)"
}
