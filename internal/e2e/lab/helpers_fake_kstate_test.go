package lab_test

// fakeKstate is shell code that stands in for kstate in a clitest.RestartScript.
// It responds as on a healthy cluster, unless its environment describes a kstateFault.
const fakeKstate = `
	arguments=$*

	if [[ $arguments == "elect drain "* ]]; then
		order_file=$6 # elect drain --broker ID --save FILE
		touch "$order_file" drained
	fi

	# The pattern is unquoted, so that its * matches anything.
	if [[ -e $FAULT_AFTER_FILE && $arguments == $FAULT_PATTERN ]]; then
		eval "$FAULT_ACTION"
	fi

	# Broker 1 gets a new epoch when it restarts.
	if [[ $arguments == "state "* ]]; then
		epoch=10
		if [[ -e restarted-1 ]]; then
			epoch=20
		fi
		printf '{"brokers": [{"id": 1, "state": "live", "epoch": %d}]}\n' "$epoch"
	fi`

// A kstateFault makes some commands of fakeKstate misbehave, from a given stage of the script on. The zero
// value is no fault.
type kstateFault struct {
	after   scriptStage
	command commandPattern
	action  faultAction
}

func (f kstateFault) env() []string {
	return []string{
		"FAULT_AFTER_FILE=" + string(f.after),
		"FAULT_PATTERN=" + string(f.command),
		"FAULT_ACTION=" + string(f.action),
	}
}

// A scriptStage is a point in the script's progress. Its value names the file that exists from then on.
type scriptStage string

const (
	drainBegun       scriptStage = "drained"
	broker1Restarted scriptStage = "restarted-1"
)

// A commandPattern is a shell pattern for kstate's arguments.
type commandPattern string

const (
	drainCommand    commandPattern = "elect drain *"
	restoreCommand  commandPattern = "elect restore *"
	stateCommand    commandPattern = "state *"
	anyCheck        commandPattern = "check *"
	healthCheck     commandPattern = "check --ask-brokers"
	safeToStopCheck commandPattern = "*--if-down 1"
)

// A faultAction is shell code that a faulty command runs before its normal response.
type faultAction string

const (
	refuse        faultAction = "exit 1"
	answerNo      faultAction = "exit 2"
	answerUnknown faultAction = "exit 3"
	crash         faultAction = "exit 134"
	beInterrupted faultAction = "kill -TERM $$; exit 2" // signal the script too, as Ctrl-C would
	keepOldEpoch  faultAction = "rm restarted-1"        // forget the restart
	listNoBrokers faultAction = `echo '{"brokers": []}'; exit 0`
)

// onceWithMessage prints a message to standard error, and then performs an action. It is for faults that
// begin at drainBegun, and ends them by removing that stage's file.
func onceWithMessage(message string, action faultAction) faultAction {
	return faultAction("rm drained; echo "+message+" >&2; ") + action
}
