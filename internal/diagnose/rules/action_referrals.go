package rules

import (
	"fmt"
	"strings"

	"kstate/model"
	"kstate/model/finding"
)

// The plans in this file refer the operator to another of kstate's commands.

// referToWhy returns a plan that tells the operator to run "kstate why" on the subject. Its description is, for
// example, "look at topic orders" or "look at the controller".
func referToWhy(subject model.Subject) Plan {
	description := fmt.Sprintf("look at the %s", subject.Kind)
	if name := subject.Name(); name != "" {
		description = strings.TrimSpace(fmt.Sprintf("look at %s %s", subject.Kind, name))
	}
	return planOf(action{
		verb:        finding.ActionLook,
		description: description,
		command:     kstate("why", finding.WhyArguments(subject).Values()),
	})
}

// referToBroker returns a plan that tells the operator to run "kstate why" on a broker.
func referToBroker(id int32) Plan {
	return referToWhy(model.Subject{Kind: model.BrokerSubject, Broker: id})
}

// askBrokers returns a plan that tells the operator to run an audit that also queries the brokers.
func askBrokers(description string) Plan {
	return planOf(action{
		verb:        finding.ActionLook,
		description: description,
		command:     kstate("audit --ask-brokers"),
	})
}

func auditAgain() Plan { return inspectionStep("run kstate audit again with --ask-brokers") }

// referToMigrateStatus returns a plan that tells the operator to check on the migration to KRaft.
func referToMigrateStatus() Plan {
	return planOf(action{
		verb:        finding.ActionLook,
		description: "check the migration's progress and whether you can roll it back",
		command:     kstate("migrate status"),
	})
}

// referToMigrationSteps returns a plan that tells the operator to get the steps for a purpose, such as "for
// raising the controller's epoch", from "kstate migrate status".
func referToMigrationSteps(purpose string) Plan {
	return planOf(action{
		verb:        finding.ActionLook,
		description: "get the steps " + purpose,
		command:     kstate("migrate status"),
	})
}
