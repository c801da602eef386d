package replay

import (
	"fmt"
	"strings"

	"kstate/internal/debug/logtext"
	"kstate/model"
)

// What a broker's server.log says of its session with ZooKeeper. The lines of its start are read in logs_life.go.

// brokerRules are for lines of any level. In place of the text they get who has written it.
var brokerRules = logtext.NewRules([]logtext.Rule[*kafka]{
	rule("have not heard from server in ", logtext.Expression(`^(\d+)ms`), (*kafka).silence),
	rule("Unable to reconnect to ZooKeeper service, session ", logtext.Expression(`^\w+ has expired`), (*kafka).expired),
	rule("zookeeper state changed ", logtext.Expression(`^\(Expired\)`), (*kafka).expired),
	rule("] Session expired", logtext.Expression(`^\.`), (*kafka).expired),
	rule("Session establishment complete on server", logtext.Expression(`^`), (*kafka).reconnected),
	rule("re-registering broker info in ZK for broker ", logtext.Expression(`^(\d+)`), (*kafka).registersAgain),
	rule("Registered broker ", logtext.Expression(`^(\d+) at path`), (*kafka).registered),
	rule("Socket error occurred: ", logtext.Expression(`^`), (*kafka).connectionLost),
	rule("Unable to read additional data from server", logtext.Expression(`^`), (*kafka).connectionLost),
	rule("Loading logs", logtext.Expression(`^(?:\.$| from log dirs)`), (*kafka).loadingBegins),
	rule("Skipping recovery of ", logtext.Expression(`^(\d+) logs from (.+) since `), (*kafka).cleanDirFound),
	rule("Recovering ", logtext.Expression(`^([1-9]\d*) logs from (.+) since no `), (*kafka).uncleanDirFound),
	rule("Attempting recovery for all logs", logtext.Expression(`^`), (*kafka).unmarkedDirFound),
	rule("Recovering unflushed segment ", logtext.Expression(`^\d+(?:\. (\d+)/(\d+) recovered for ([\w.-]+)\.)?`), (*kafka).segmentRecovered),
	rule("Completed load of ", logtext.Expression(`^[Ll]og(?:.* \((\d+)/(\d+) (?:completed|loaded) in (.+)\)$)?`), (*kafka).logLoaded),
	rule("Logs loading complete", logtext.Expression(`^`), (*kafka).loadingDone),
	rule("Loaded ", logtext.Expression(`^\d+ logs in \d`), (*kafka).loadingDone),
	rule("Removed fetcher for partitions ", logtext.Expression(`^(.*)`), (*kafka).fetchersReset),
	rule("[ReplicaFetcher ", logtext.Expression(`^replicaId=\d+, leaderId=(\d+), fetcherId=\d+\] Shutdown completed`), (*kafka).fetcherEnded),
	rule("[SocketServer ", logtext.Expression(`^[^\]]*\] Failed authentication with `), (*kafka).countFailedLogin),
})

// readBrokerLine is false for any other line. who has written it.
func (k *kafka) readBrokerLine(text, who string) bool {
	rule, m := brokerRules.Match(text)
	if rule != nil {
		k.settleProposal()
		rule.Read(k, who, m)
	}
	return rule != nil
}

// sameEvent is for how many ms several loggers go on to report one event.
const sameEvent = 2_000

// remarkOnce leaves out what was said a moment ago.
func (k *kafka) remarkOnce(text string) {
	if text != k.lastSaid.text || k.entry.At-k.lastSaid.at > sameEvent {
		k.remark(text, nil)
	}
	k.lastSaid.text, k.lastSaid.at = text, k.entry.At
}

func (k *kafka) silence(who string, m []string) {
	k.cutOff[who] = true
	k.count(silentZooKeeper)
	k.remarkOnce(fmt.Sprintf("%s heard nothing from ZooKeeper for %.1f s: either it stalled (a garbage collection, for example), or ZooKeeper or the network did", who, float64(logtext.Number(m[1]))/1000))
}

// connectionLost is a warning in some releases of ZooKeeper's client, and INFO in others.
func (k *kafka) connectionLost(string, []string) { k.readFailure(k.line.Text) }

func (k *kafka) expired(who string, _ []string) {
	k.cutOff[who] = true
	if l := k.life(); k.entry.At-l.expired > sameEvent {
		l.expired = k.entry.At
		k.count(expiredSession)
	}
	k.remarkOnce("the ZooKeeper session of " + who + " expired, so the cluster counts it as down")
}

func (k *kafka) reconnected(who string, _ []string) {
	k.life().connected = k.entry.At
	if k.cutOff[who] {
		delete(k.cutOff, who)
		k.remark(who+" is connected to ZooKeeper again", nil)
	}
}

func (k *kafka) registersAgain(_ string, m []string) {
	k.noteRegistration()
	k.remark("broker "+m[1]+" registers again", nil)
}

func (k *kafka) registered(_ string, m []string) {
	k.noteRegistration()
	k.remark("broker "+m[1]+" is registered", nil)
}

func (k *kafka) noteRegistration() {
	l := k.life()
	l.connected, l.registered = k.entry.At, k.entry.At
}

// resigned is also logged by brokers that were not the controller, when they stop or lose their session.
func (k *kafka) resigned(text string, _ []string) {
	switch id := logtext.Number(strings.TrimPrefix(k.entry.Who, "controller ")); {
	case k.controller.Status != model.ControllerActive:
		k.remark(text, nil)
	case k.controller.ID == id:
		k.remark(text, nil)
		k.controller = model.ControllerStatus{Status: model.ControllerAbsent, ID: model.NoLeader, Epoch: k.controller.Epoch}
	}
}
