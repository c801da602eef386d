package migrate

import (
	"slices"
	"strings"
)

// Every finding of Check has a kind, such as "topic-without-id". A rule defines what all findings of
// one kind share. The rules themselves are in errorKinds, warningKinds and noteKinds.

// A Severity says how serious a finding is. It is determined by the finding's kind.
type Severity string

// The severities, worst first.
const (
	Error   Severity = "error"   // the migration fails, hangs or destroys something
	Warning Severity = "warning" // something is lost or behaves differently
	Note    Severity = "note"    // good to know
)

// A rule defines a kind of finding.
type rule struct {
	kind        string
	severity    Severity
	stage       stage       // when in a migration the problem takes effect; a finding may override it
	subject     subjectKind // what the finding is about
	textForOne  string      // such as "Topic %s has no id", where %s stands for the subject
	textForMany string      // such as "Topics have no id: %s", where %s lists the subjects
	effect      string      // the effect on the migration
	fix         string      // what to do before migrating
}

// text describes the finding for one subject. It doesn't use Sprintf, because some texts have no %s.
func (r *rule) text(subject string) string { return strings.Replace(r.textForOne, "%s", subject, 1) }

// textForList is like text, but describes the findings for a list of subjects.
func (r *rule) textForList(subjects string) string {
	return strings.Replace(r.textForMany, "%s", subjects, 1)
}

// kinds holds the rule of every kind, in the order in which findings are reported. The table in
// docs/migration-reference.md is generated from it.
var kinds = slices.Concat(errorKinds, warningKinds, noteKinds)

// ruleOf returns the rule for a kind of finding. It panics on a misspelt kind, which the tests catch.
func ruleOf(kind string) *rule {
	for i := range kinds {
		if kinds[i].kind == kind {
			return &kinds[i]
		}
	}
	panic("migrate: no rule for " + kind)
}

// A subjectKind says what a kind of finding is about. The documentation shows its value.
type subjectKind string

const (
	aboutTopic        subjectKind = "topic"
	aboutPartition    subjectKind = "partition"
	aboutPath         subjectKind = "path"
	aboutBroker       subjectKind = "broker"
	aboutBrokerOrFile subjectKind = "broker or file"
	aboutFile         subjectKind = "file"
	aboutControllers  subjectKind = "controllers"
	aboutIdentity     subjectKind = "identity"
	aboutVersion      subjectKind = "version"
)

// mayBeFile reports whether the subject can be a properties file.
func (k subjectKind) mayBeFile() bool { return k == aboutFile || k == aboutBrokerOrFile }
