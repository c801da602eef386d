package rules

import (
	"fmt"
	"strings"

	"kstate/model"
	"kstate/model/finding"
)

// The plans in this file refer the operator to another of kstate's commands.

// seeWhy returns a plan that tells the operator to run "kstate why" on the subject s.
func seeWhy(s model.Subject) Plan {
	words := strings.TrimSpace(fmt.Sprintf("look at %s %s", s.Kind, s.Name()))
	if s.Name() == "" {
		words = "look at the " + s.Kind.String()
	}
	why := kstate("why", finding.WhyArguments(s).Values())
	return planOf(action{verb: finding.ActionLook, words: words, command: why})
}

// seeMigration returns a plan that tells the operator to check on the migration to KRaft.
func seeMigration() Plan {
	return planOf(action{
		verb:    finding.ActionLook,
		words:   "check the migration's progress and whether you can roll it back",
		command: kstate("migrate status"),
	})
}

// migrateBack returns a plan that runs kstate migrate back. The step is marked as manual because
// the operator has to know what the KRaft controllers are doing.
func migrateBack(words string, flags ...string) Plan {
	return planOf(action{verb: finding.ActionOther, words: words, command: kstate("migrate back", flags)})
}
