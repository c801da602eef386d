package clitest

import (
	"fmt"
	"slices"
	"strings"
)

// AuditFinding is one entry of "problems" in the output of kstate audit --json.
type AuditFinding map[string]any

// Commands returns the command of each of the finding's remedies, one per line.
func (f AuditFinding) Commands() (all string) {
	fixes, _ := f["fix"].([]any)
	for _, fix := range fixes {
		all += fmt.Sprintln(fix.(map[string]any)["command"])
	}
	return all
}

// AuditReport is the decoded output of kstate audit --json.
type AuditReport struct {
	Problems []AuditFinding
	Output   Output
}

// Alarms returns the distinct kinds of the errors and warnings, sorted.
func (a *AuditReport) Alarms() (kinds []string) {
	for _, f := range a.Problems {
		if f["severity"] != "info" {
			kinds = append(kinds, f["kind"].(string))
		}
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// Only returns the finding of the given kind, or nil unless there is exactly one.
func (a *AuditReport) Only(kind string) AuditFinding {
	found := slices.DeleteFunc(slices.Clone(a.Problems), func(f AuditFinding) bool { return f["kind"] != kind })
	if len(found) != 1 {
		return nil
	}
	return found[0]
}

// Has reports whether a statement about the report is true. There are two forms:
//
//	"alarms a b"                                 the errors and warnings have exactly the kinds a and b
//	"stray-replica broker=3 partition=orders-0"  the only finding of that kind has these fields
//
// Write a list-valued field as [1,2].
func (a *AuditReport) Has(statement string) bool {
	words := strings.Fields(statement)
	if words[0] == "alarms" {
		return slices.Equal(a.Alarms(), words[1:])
	}

	finding := a.Only(words[0])
	if finding == nil {
		return false
	}
	for _, field := range words[1:] {
		name, want, _ := strings.Cut(field, "=")
		if got := strings.ReplaceAll(fmt.Sprint(finding[name]), " ", ","); got != want {
			return false
		}
	}
	return true
}

// IsTransientFinding reports whether findings of this kind are expected to appear briefly while leaders move.
func IsTransientFinding(kind string) bool {
	return strings.HasPrefix(kind, "reassignment-") ||
		strings.HasPrefix(kind, "isr-notifications-") ||
		kind == "under-replicated"
}
