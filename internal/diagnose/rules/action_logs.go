package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// The brokers' answers show symptoms. Where one has several causes with different remedies, its plan begins with
// the log that tells them apart.

// logFile is one of the files that a broker writes with Kafka's own log4j.properties.
type logFile string

const (
	serverLog      logFile = "server.log"
	controllerLog  logFile = "controller.log"
	stateChangeLog logFile = "state-change.log"
)

// pattern also matches the older files, because Kafka rolls its logs every hour.
func (f logFile) pattern() string { return string(f) + "*" }

// connectionFaults are why one broker's requests fail at another. From outside, all look the same.
const connectionFaults = "the network connection, TLS, authentication or a missing ClusterAction ACL"

// slowness is the commonest cause of a follower's lag. Between two looks, it may seem to stand still.
const slowness = "a slow link, disk or broker"

// readLogs is a look at the conclusion that kstate replay draws from a broker's logs.
func readLogs(words string, files ...logFile) Plan {
	var patterns []string
	for _, file := range files {
		patterns = append(patterns, file.pattern())
	}
	return planOf(action{verb: model.ActionLook, words: words, command: kstate("replay", patterns), readsLogs: true})
}

func askBrokers(words string) Plan {
	return planOf(action{verb: model.ActionLook, words: words, command: kstate("audit --ask-brokers")})
}

// findCause names the possible causes of a symptom, and the logs of a broker that tell which one it is.
func findCause(id int32, causes string, files ...logFile) Plan {
	where := strings.Join(fileNames(files), " and ")
	return readLogs(fmt.Sprintf("find the cause in broker %d's %s (%s)", id, where, causes), files...)
}

// findCauseAtController is findCause for the controller's requests to a broker. kstate's own controller writes no
// such files, so then the receiver's have to do.
func (pl *planner) findCauseAtController(receiver int32, causes string) Plan {
	controller := pl.status().ID
	if !pl.view.IsLive(controller) || pl.isOwnController(controller) {
		return findCause(receiver, causes, serverLog, stateChangeLog)
	}
	return findCause(controller, causes, controllerLog, stateChangeLog)
}

// SeeksCause tells that the plan is for a symptom, so that even a successful trial does not make it a fix.
func (p Plan) SeeksCause() bool {
	return slices.ContainsFunc(p.actions, func(a action) bool { return a.readsLogs })
}

// splitAfterLogs separates the looks at logs with which a plan begins from the rest of it.
func (p Plan) splitAfterLogs() (looks, rest Plan) {
	n := 0
	for n < len(p.actions) && p.actions[n].readsLogs {
		n++
	}
	looks.actions = p.actions[:n]
	p.actions = p.actions[n:]
	return looks, p
}

// withoutLogs is the plan for the lab, whose brokers write none.
func (p Plan) withoutLogs() Plan {
	p.actions = slices.DeleteFunc(slices.Clone(p.actions), func(a action) bool { return a.readsLogs })
	return p
}

func fileNames(files []logFile) (names []string) {
	for _, file := range files {
		names = append(names, string(file))
	}
	return names
}
