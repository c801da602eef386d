package rules

import (
	"strings"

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

// markerAccess says what the brokers may not do below /admin/delete_topics; empty if they may do all.
func (c *knownCluster) markerAccess() (text string, sure bool) {
	m := c.znodes.MarkerAccess()
	switch {
	case m.NoCreate && m.NoDelete:
		text = "they cannot request or finish the deletion of a topic"
	case m.NoCreate:
		text = "they cannot request the deletion of a topic"
	case m.NoDelete:
		text = "the controller cannot finish the deletion of a topic"
	default:
		return "", false
	}
	if m.Sure {
		return "the brokers have no permission to write " + model.DeleteTopicsPath + ", so " + text, true
	}
	return "only " + model.Printable(strings.Join(m.Owners, ", ")) + " may write " + model.DeleteTopicsPath + "; unless the brokers authenticate as that identity, " + text, false
}

// markerAccessCauses is markerAccess for the explanation of a topic.
func (e *explainer) markerAccessCauses() []model.Cause {
	text, sure := e.markerAccess()
	if text == "" {
		return nil
	}
	m, owners := e.znodes.MarkerAccess(), "only ZooKeeper's super user"
	if m.Owners != nil {
		owners = "only " + model.Printable(strings.Join(m.Owners, ", "))
	}
	return []model.Cause{{What: string(DeleteTopicsNotWritable), Subject: text, Holds: sure && m.NoDelete,
		Evidence: []model.Evidence{e.at(model.DeleteTopicsPath, "its access control list lets "+owners+" do that", "")},
		Resumes:  e.hints(e.openMarkers())}}
}

func (adv *adviser) openMarkers() Plan {
	return then(showACL("read the access control list of "+model.TopicsPath, model.TopicsPath),
		adv.setACL("give "+model.DeleteTopicsPath+" the access control list of "+model.TopicsPath, model.DeleteTopicsPath, model.DeleteTopicsPath),
		moveController().adding(" if a deletion is waiting"))
}
