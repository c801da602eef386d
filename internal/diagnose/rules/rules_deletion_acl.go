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
	Explain:      explainDeleteTopicsNotWritable,
	Remedies:     []Proposer{onePlanPerFinding(fixDeleteTopicsNotWritable)},
}

// findDeleteTopicsNotWritable reports an ACL that locks the brokers out, as in:
//
//	the brokers have no permission to write to /admin/delete_topics, so they cannot request a topic deletion
func findDeleteTopicsNotWritable(pass *checkPass) {
	problem, certain := pass.describeMarkerDenial()
	if problem == "" {
		return
	}

	f := aboutZnode(znode.DeleteTopicsPath)
	f.Text = problem
	if !certain {
		// The brokers may authenticate as one of the identities that the ACL admits.
		f.Severity = finding.SeverityWarning
	}
	pass.report(f)
}

func explainDeleteTopicsNotWritable(e *explanationBuilder, _ *finding.Finding, cause *finding.Cause) {
	// Whenever the check has reported a problem, there is exactly one cause.
	*cause = e.markerAccessCauses()[0]
}

// fixDeleteTopicsNotWritable proposes giving /admin/delete_topics the same ACL as /brokers/topics.
func fixDeleteTopicsNotWritable(rp *remedyPlanner, _ *finding.Finding) Plan {
	return rp.repairDeleteTopicsACL()
}
