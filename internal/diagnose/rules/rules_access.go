package rules

import "kstate/model"

// Kinds of findings about what kstate could see.
const (
	ReadFailed   Kind = "read-failed"
	NoPermission Kind = "no-permission"
	EmptyCluster Kind = "empty-cluster"
	WrongChroot  Kind = "wrong-chroot"
)

var accessRules = []Rule{
	{
		Kind: ReadFailed, Severity: model.SeverityWarning, Needs: AnyCluster, ByPath: true,
		Means: "ZooKeeper answered with an error when the tree was exported, so kstate does not know what is in that znode", Many: "znodes could not be read",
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
		Kind: NoPermission, Severity: model.SeverityWarning, Needs: AnyCluster, ByPath: true,
		Means:  "kstate has no permission to read that znode, so it does not know what is there (info for `/config/brokers`, which Kafka hides from all but the brokers)",
		Many:   "znodes cannot be read without permission",
		Advice: "log in to ZooKeeper as the brokers do: give their files with --properties and --jaas",
		Cluster: func(r *finder) {
			for _, bad := range r.kept().errors {
				if !bad.Refused || bad.Failed {
					continue
				}
				f := r.add(ofZnode(bad.Path), "kstate has no permission to read %s", bad.Path)
				if bad.HiddenByKafka() {
					f.Severity = model.SeverityInfo
				}
			}
		},
	},
	{
		Kind: EmptyCluster, Severity: model.SeverityWarning,
		Means: "there are no brokers and no topics",
		Cluster: func(r *finder) {
			if r.isEmpty() {
				r.add(model.Finding{}, "there are no brokers and no topics")
			}
		},
	},
	{
		Kind: WrongChroot, Severity: model.SeverityError,
		Means: "there are no brokers and no topics here, but under other chroots",
		Cluster: func(r *finder) {
			if others := r.facts.Chroots; r.isEmpty() && len(others) > 0 {
				r.add(model.Finding{Candidates: others}, "there are no brokers and no topics here. Is the chroot wrong? There are clusters under %s", model.FirstOf(others, numbersShown, ", "))
			}
		},
	},
}

// isEmpty finds znodes without a cluster.
func (c *Checker) isEmpty() bool {
	return c.znodes != nil && len(c.view.Brokers()) == 0 && len(c.znodes.UnreadableRoots()) == 0 && !c.view.KRaft && len(c.topics()) == 0
}
