package cli

import (
	"fmt"
	"strings"

	"kstate/internal/config/throttle"
	"kstate/internal/ops/admin"
	"kstate/internal/util/term"
	"kstate/internal/util/text"
	"kstate/model/finding"
)

// With a reassignment, --throttle limits its copying. Alone, it changes the rate of the running reassignments, or
// removes a throttle that is left over.

// noThrottle is the value of --throttle that removes a throttle.
const noThrottle = "none"

var throttleFlag = stringFlag("throttle", "RATE",
	"limit each broker's copying to this many bytes per second, such as 50MB. "+
		"Alone, it changes the rate of the running reassignments; none, with --topic or --all, removes a leftover throttle")

func removesThrottle(inv *invocation) bool {
	return strings.EqualFold(inv.get(throttleFlag), noThrottle)
}

// throttleRate returns the rate in --throttle, or 0 if there is none.
func throttleRate(inv *invocation) (throttle.Rate, error) {
	if !inv.has(throttleFlag) || removesThrottle(inv) {
		return 0, nil
	}
	rate, err := throttle.ParseRate(inv.get(throttleFlag))
	if err != nil {
		return 0, inv.usageErrorf("--throttle %s: %v", text.ShortenForError(inv.get(throttleFlag)), err)
	}
	return rate, nil
}

// checkThrottleFlags rejects flags that conflict with --throttle.
func checkThrottleFlags(inv *invocation) error {
	if !inv.has(throttleFlag) {
		return nil
	}
	if _, err := throttleRate(inv); err != nil {
		return err
	}

	switch {
	case inv.has(cancelFlag):
		return inv.usageErrorf("--cancel removes the throttle by itself, so omit --throttle")
	case inv.hasAny(listFlag, verifyFlag):
		return inv.usageErrorf("--list and --verify change nothing, so omit --throttle")
	case removesThrottle(inv) && startsMoves(inv):
		return inv.usageErrorf("to reassign at full speed, omit --throttle. To remove a throttle, pass only --topic or --all")
	case removesThrottle(inv) && inv.has(allFlag) == (inv.get(topicFlag) != ""):
		return inv.usageErrorf("remove which throttle? Pass either --topic or --all")
	case !removesThrottle(inv) && !startsMoves(inv) && inv.has(topicFlag):
		return inv.usageErrorf("a broker has one rate for all its reassignments, so omit --topic")
	}
	return nil
}

// changeThrottle changes or removes a throttle without starting a reassignment.
func changeThrottle(inv *invocation) error {
	return runReassignment(inv, func(a *admin.Administrator) (*admin.Operation, error) {
		if removesThrottle(inv) {
			return a.RemoveThrottle(inv.get(topicFlag))
		}
		return a.SetThrottle(a.Planner.Throttle)
	})
}

// runReassignment is runOperation for a change that takes the rate in --throttle.
func runReassignment(inv *invocation, plan func(*admin.Administrator) (*admin.Operation, error)) error {
	rate, err := throttleRate(inv)
	if err != nil {
		return err
	}
	return runOperation(inv, func(a *admin.Administrator) (*admin.Operation, error) {
		a.Planner.Throttle = rate
		return plan(a)
	})
}

// explainDeniedThrottle adds the commands with which Kafka's tool makes the edits that kstate may not make.
func explainDeniedThrottle(inv *invocation, op *admin.Operation, err error) error {
	if err == nil || !op.IsThrottleDenied(err) {
		return err
	}

	connection := brokerToolConnection(inv, op.ThrottleCluster())
	commands := strings.Join(throttleCommands(op.ThrottleEdits(), connection), "\n  ")
	err = fmt.Errorf("%w\nKafka's tool can do that through the brokers:\n  %s\n(%s)", err, commands, passwordNote)
	if startsMoves(inv) {
		err = fmt.Errorf("%w\nThen repeat this command with --bootstrap-server and without --throttle", err)
	}
	return err
}

// throttleJSON says what has become of a reassignment's throttle.
type throttleJSON struct {
	Removed bool     `json:"removed"`
	Left    []string `json:"left,omitempty"`
	Error   string   `json:"error,omitempty"`
}

// reportCleanUp prints what has become of the throttle, and adds it to the report.
func (c *changeReporter) reportCleanUp(cleanUp admin.ThrottleCleanUp) {
	if cleanUp.Removed == "" && len(cleanUp.ThrottledTopics) == 0 {
		return
	}
	c.report.Throttle = &throttleJSON{Removed: cleanUp.Removed != "", Left: cleanUp.ThrottledTopics}

	if cleanUp.Removed != "" {
		c.printLine(term.Plain.Of("removed " + cleanUp.Removed))
	}
	if cleanUp.Err != nil {
		c.report.Throttle.Error = cleanUp.Err.Error()
		c.printLine(term.Warn.Sprintf("WARNING: the throttle could not be removed: %v", cleanUp.Err))
	}
	for _, command := range throttleRemovalCommands(cleanUp.ThrottledTopics) {
		c.printLine(term.Plain.Of("To remove the throttle once the partitions have moved: "),
			term.Command.Sprintf("%s %s", command, liveClusterArguments(c.inv)))
	}
}

// throttleRemovalCommands returns the commands, without connection flags, that remove the throttle of the topics.
// A few topics are named, because --all would also remove a throttle that somebody has set on purpose.
func throttleRemovalCommands(topics []string) (commands []string) {
	const command, maxNamed = "kstate reassign --throttle " + noThrottle, 5
	if len(topics) > maxNamed {
		return []string{command + " --all"}
	}

	for _, topic := range topics {
		commands = append(commands, command+" --topic "+finding.QuoteTopic(topic))
	}
	return commands
}
