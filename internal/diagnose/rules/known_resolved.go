package rules

import (
	"kstate/model/finding"
)

// HasResolved reports whether f, which was found in an earlier state of the cluster, has been fixed in this
// one. Unless f's rule has a test of its own, that means that the finding no longer occurs.
func (c *knownCluster) HasResolved(f *finding.Finding) bool {
	rule := Of(f)
	if rule.IsFixed != nil {
		return rule.IsFixed(c, f)
	}
	stillOccurs := c.keysOfCurrentFindings(rule.Kind)[findingKeyWithinKind(f)]
	return !stillOccurs
}

// keysOfCurrentFindings returns the set of keys of the cluster's findings of one kind. The set is cached, so that
// the rule runs only once, however many of its findings HasResolved is asked about.
func (c *knownCluster) keysOfCurrentFindings(kind Kind) map[string]bool {
	if keys, isCached := c.findingKeys[kind]; isCached {
		return keys
	}

	keys := map[string]bool{}
	for _, f := range c.FindingsOfKinds(kind) {
		keys[findingKeyWithinKind(&f)] = true
	}
	c.findingKeys[kind] = keys
	return keys
}

// findingKeyWithinKind identifies f among the findings of its kind, regardless of its text.
func findingKeyWithinKind(f *finding.Finding) string { return findingSubjectName(f) + " " + f.Path }
