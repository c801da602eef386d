package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model/finding"
	"kstate/model/znode"
)

// DeleteTopicsNotWritable is the kind of finding about the access control list of /admin/delete_topics.
const DeleteTopicsNotWritable Kind = "delete-topics-not-writable"

// deletionACLRules check that the brokers may create and remove deletion markers, the znodes below
// /admin/delete_topics that request a topic's deletion.
var deletionACLRules = []Rule{deleteTopicsNotWritableRule}

var deleteTopicsNotWritableRule = Rule{
	Kind:     DeleteTopicsNotWritable,
	Severity: finding.SeverityError,
	Needs:    state.Znodes | state.ZooKeeperMode,
	Description: "the brokers have no permission to create or remove requests below `/admin/delete_topics` " +
		"(a warning if ZooKeeper does not show their identity)",
	CheckCluster: findDeleteTopicsNotWritable,
	Explain: func(e *explanationBuilder, _ *finding.Finding, cause *finding.Cause) {
		*cause = e.markerAccessCauses()[0]
	},
	Remedies: []Proposer{onePlanPerFinding(func(rp *remedyPlanner, _ *finding.Finding) Plan {
		return rp.openMarkers()
	})},
}

func findDeleteTopicsNotWritable(pass *checkPass) {
	denial, certain := pass.markerAccess()
	if denial == "" {
		return
	}

	f := pass.reportf(aboutZnode(znode.DeleteTopicsPath), "%s", denial)
	if !certain {
		f.Severity = finding.SeverityWarning
	}
}
