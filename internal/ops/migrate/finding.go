package migrate

import (
	"slices"
)

// A Finding is a problem or notable fact that affects a migration. The kinds are listed in
// docs/migration-reference.md.
type Finding struct {
	Kind     string   `json:"kind"`
	Subject  string   `json:"subject"` // a topic, partition (orders-0), broker ID or path below the chroot
	Severity Severity `json:"severity"`
	Text     string   `json:"text"`              // what was found
	Effect   string   `json:"then"`              // the effect on the migration
	Fix      string   `json:"first,omitempty"`   // what to do before migrating
	Setting  string   `json:"setting,omitempty"` // the affected setting
	Lines    []string `json:"lines,omitempty"`   // name=value lines that a config file needs

	stage stage // the point of the migration at which the problem takes effect
	rule  *rule // the definition of Kind
}

// add reports a finding with the default texts of its kind. The caller may refine it through the
// result:
//
//	c.add("protocol-too-old", "Broker 1").because("3.3-IV3, but 3.4 is needed")
//
// The result points into c.findings, so it is valid only until a finding is added or dropped.
func (c *checker) add(kind, subject string) *Finding {
	c.findings = append(c.findings, c.newFinding(kind, subject))
	return &c.findings[len(c.findings)-1]
}

// addOnce is like add, but ignores a repeated call. It is for facts that several znodes show.
func (c *checker) addOnce(kind, subject string) {
	key := kind + " " + subject
	if c.addedOnce[key] {
		return
	}
	c.addedOnce[key] = true
	c.add(kind, subject)
}

// newFinding fills in a finding from the rule that defines its kind (see kinds.go).
func (c *checker) newFinding(kind, subject string) Finding {
	r := ruleOf(kind)
	if c.migrationBegun { // a KRaft controller has taken over, which changes the advice
		r = rulesAfterTakeover[kind]
	}
	return Finding{
		Kind:     kind,
		Subject:  subject,
		Severity: r.severity,
		Text:     r.text(subject),
		Effect:   r.effect,
		Fix:      r.fix,
		stage:    r.stage,
		rule:     r,
	}
}

// atStage overrides the stage at which the problem takes effect, and returns f.
func (f *Finding) atStage(s stage) *Finding {
	f.stage = s
	return f
}

// because appends a colon and the details of what was found to f's text, and returns f.
func (f *Finding) because(why string) *Finding {
	f.Text += ": " + why
	return f
}

// about records the setting that f is about, and returns f.
func (f *Finding) about(setting string) *Finding {
	f.Setting = setting
	return f
}

// withEffect replaces the default effect of f's kind, and returns f.
func (f *Finding) withEffect(effect string) *Finding {
	f.Effect = effect
	return f
}

// withFix replaces the default fix of f's kind, and returns f.
func (f *Finding) withFix(fix string) *Finding {
	f.Fix = fix
	return f
}

// fixBySetting replaces f's fix with the advice to give a setting a value, and returns f.
func (f *Finding) fixBySetting(name, value string) *Finding {
	f.Setting = name
	f.Fix = "Set " + name + "=" + value
	return f
}

// findingFor returns the first finding about the given setting of a broker or controller, or nil.
func (c *checker) findingFor(p *Process, setting string) *Finding {
	for i := range c.findings {
		if f := &c.findings[i]; f.Subject == p.Name && f.Setting == setting {
			return f
		}
	}
	return nil
}

func (c *checker) hasFindingFor(p *Process, setting string) bool {
	return c.findingFor(p, setting) != nil
}

// dropFinding withdraws an earlier finding that a later check has disproved or superseded.
func (c *checker) dropFinding(kind, subject string) {
	c.findings = slices.DeleteFunc(c.findings, func(f Finding) bool { return f.Kind == kind && f.Subject == subject })
}

func (c *checker) dropFindingsOfKind(kind string) {
	c.findings = slices.DeleteFunc(c.findings, func(f Finding) bool { return f.Kind == kind })
}

func hasKind(findings []Finding, kind string) bool {
	return slices.ContainsFunc(findings, func(f Finding) bool { return f.Kind == kind })
}
