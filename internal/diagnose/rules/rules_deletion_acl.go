package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model"
)

// DeleteTopicsNotWritable is the kind of finding about the access control list of /admin/delete_topics.
const DeleteTopicsNotWritable Kind = "delete-topics-not-writable"

var deletionACLRules = []Rule{
	{
		Kind: DeleteTopicsNotWritable, Severity: model.SeverityError, Needs: state.Znodes | state.ZooKeeperMode,
		Means: "the brokers have no permission to create or remove requests below `/admin/delete_topics` (a warning if ZooKeeper does not show their identity)",
		Cluster: func(r *finder) {
			if text, sure := r.markerAccess(); text != "" {
				if f := r.add(ofZnode(model.DeleteTopicsPath), "%s", text); !sure {
					f.Severity = model.SeverityWarning
				}
			}
		},
		Explain:  func(e *explainer, _ *model.Finding, x *model.Cause) { *x = e.markerAccessCauses()[0] },
		Remedies: only(func(adv *adviser, _ *model.Finding) Plan { return adv.openMarkers() }),
	},
}
