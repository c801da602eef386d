package triage_test

import (
	"strings"
	"testing"

	"kstate/internal/debug/replay"
	"kstate/internal/logs/triage"
)

func TestEachKindOfProblemHasAnEnd(t *testing.T) {
	isPresent := func(log string) bool {
		summary := summaryOf(log)
		return strings.Contains(summary, "To act on:") || strings.Contains(summary, "Not known to be over")
	}
	for _, c := range triage.KindCases() {
		log := once(0, hasStarted) + once(10, c.Line) + once(50, c.Line)
		if isPresent(log) == c.AtOnce {
			t.Errorf("%q, just logged:%s", c.Title, summaryOf(log))
		}
		if c.AtOnce {
			continue
		}
		hasExited := strings.Contains(summaryOf(log), "stopped by an error")
		if silent := log + once(3600, idleLine); !hasExited && isPresent(silent) == c.BySilence {
			t.Errorf("%q, after an hour of silence:%s", c.Title, summaryOf(silent))
		}
		switch {
		case c.End != "" && c.BySilence:
			log += once(51, "INFO "+c.End)
		case c.End != "":
			log += once(51, "INFO "+c.End) + once(200, idleLine)
		case c.BySilence:
			continue
		default:
			if !hasExited && !strings.Contains(c.Next, "start") {
				t.Errorf("only a start ends %q, and its next step does not say so", c.Title)
			}
			log += once(200, "INFO starting") + once(201, hasStarted) + once(300, idleLine)
		}
		if isPresent(log) {
			t.Errorf("%q, after its end:%s", c.Title, summaryOf(log))
		}
	}
}

func TestAnIncidentInheritsNothing(t *testing.T) {
	const (
		unanswered = "WARN " + fetcher + "Error in response for fetch request" + noAnswer
		led        = "INFO [Broker id=3] Follower a-1 starts at leader epoch 8 from offset 0"
	)
	for name, c := range map[string]struct{ first, second string }{
		"another cause":      {during(1, 12, noConnection), once(200, unanswered) + once(231, unanswered)},
		"another moment":     {once(1, otherTopicID), once(36, strings.ReplaceAll(otherTopicID, "a-1", "b-1"))},
		"another partition":  {once(1, goesOffline("a-1")) + once(9, led), once(20, goesOffline("b-1"))},
		"the same partition": {once(1, goesOffline("a-1")) + once(9, led), once(20, goesOffline("a-1"))},
	} {
		alone := summaryOf(once(0, hasStarted) + c.second)
		both := summaryOf(once(0, hasStarted) + c.first + c.second)
		if presentOf(both) != presentOf(alone) || !strings.Contains(both, "Earlier:") {
			t.Errorf("%s:%s\nand alone:%s", name, both, alone)
		}
	}
}

func TestNoEndIsInvented(t *testing.T) {
	const (
		tooFew    = "ERROR NotEnoughReplicas: min.isr requirement of 3 for partition a-1"
		isr       = "INFO [Partition a-1 broker=3] ISR updated to "
		lost      = "WARN Session 0x1 for server zk, Closing socket connection\njava.net."
		connected = "INFO Session establishment complete on server zk"
		elected   = "INFO [Controller id=3 epoch=1] Changed partition a-1 from NewPartition to OnlinePartition with state LeaderAndIsr(leader=2, leaderEpoch=8, isr=List(2))"
	)
	for name, log := range map[string]string{
		"an ISR from before":       logOf(isr+"3,2,1 and version updated to 4", tooFew),
		"an ISR that is too small": logOf(tooFew, isr+"3,2 and version updated to 4"),
		"an old request":           logOf(elected, goesOffline("a-1"), "INFO [Broker id=3] Follower a-1 starts at leader epoch 8"),
		"another exception":        once(0, lost+"SocketException: reset") + during(1, 60, lost+"ConnectException: refused"),
		"connections that break":   during(0, 60, lost+"SocketException: reset") + during(1, 61, connected),
	} {
		says(t, name, summaryOf(log), "1 problem to act on", "!Earlier")
	}
	again := logOf(goesOffline("a-1")) + once(3600, electedIn(5)) + once(3601, goesOffline("a-1"))
	says(t, "the next controller", summaryOf(again), "To act on:", "(2 times, 14:00:00 to 15:00:01)", "!Not known", "!Earlier")
	says(t, "a former controller", summaryOf(logOf(goesOffline("a-1"), resigned)), "1 problem not known to be over", "another broker's log", "!by itself")
}

func TestALaterStartDoesNotHideThatABrokerWasDown(t *testing.T) {
	span := replay.Span{To: logBegins.UnixMilli() + 60_000}
	later := once(100, "INFO starting") + once(101, hasStarted)
	says(t, "stopped", summaryIn(span, logsOf(logOf(hasStarted, shuttingDown, hasShutDown)+later)), "broker 3 shut down cleanly")
	const listing = "INFO [Controller id=1] Newly added brokers: , all live brokers: "
	says(t, "killed", summaryIn(span, logsOf(once(0, hasStarted)+later, once(1, listing+"1,3")+once(20, listing+"1"))), "the controller lost it at 14:00:20")
	stopping := logOf(listing+"1,3", "INFO [Controller id=1] Shutting down broker 3", listing+"1")
	says(t, "asked to stop", summaryOf(once(0, hasStarted), stopping), "after a controlled shutdown\n  - ")
}

func TestAProblemFromBeforeTheSpanIsReportedWhileItLasts(t *testing.T) {
	span := replay.Span{From: logBegins.UnixMilli() + 60_000}
	log := logOf(liveBrokers("3"), moveBegins, goesOffline("a-1"), noConnection) + once(100, idleLine)
	says(t, "offline", summaryIn(span, logsOf(log)), "To act on:", "a-1 went offline", "down: brokers 1,2,4", "!could not fetch")
}
