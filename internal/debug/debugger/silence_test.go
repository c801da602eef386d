package debugger

import (
	"slices"
	"testing"

	"kstate/engine"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// stubEnv is an Environment that only reports the state of the controller's channels to the brokers.
type stubEnv struct {
	Environment
	channels []model.Channel
}

func (e *stubEnv) Channels() []model.Channel                  { return e.channels }
func (e *stubEnv) Connection() frame.Connection               { return frame.Connection{} }
func (e *stubEnv) Brokers(*model.View) []history.BrokerStatus { return nil }

// There is one notice when a broker stops responding, and one when it responds again. In between, each
// frame has an alert.
func TestUnresponsiveBrokerIsReportedOnce(t *testing.T) {
	const (
		alertAfter10s  = "broker 2 has not responded for 10 s: StopReplica t-0 epoch=3"
		alertAfter15s  = "broker 2 has not responded for 15 s: StopReplica t-0 epoch=3"
		silenceNotice  = alertAfter10s + "; queued behind it: 2 requests; the controller will wait until the broker responds or goes down"
		recoveryNotice = "broker 2 is responding again"
	)
	nowMillis := int64(100_000)
	env := &stubEnv{channels: []model.Channel{
		{Broker: 1, Connected: true},
		{Broker: 2, Connected: true, Depth: 3, Head: "StopReplica t-0 epoch=3", HeadSince: nowMillis},
	}}
	s := NewSession(Options{
		Engine: engine.New(engine.DefaultConfig(1000)),
		Env:    env,
		Clock:  func() int64 { return nowMillis },
	})
	defer s.opt.Engine.Close()

	checkFrame := func(when, wantAlert string, wantNotices ...string) {
		t.Helper()
		if got := s.frame().Alert; got != wantAlert {
			t.Errorf("%s: got alert %q, want %q", when, got, wantAlert)
		}
		var notices []string
		for _, notice := range s.notices {
			notices = append(notices, notice.Text)
		}
		if !slices.Equal(notices, wantNotices) {
			t.Errorf("%s: got notices %q, want %q", when, notices, wantNotices)
		}
	}

	nowMillis += model.SilentAfter - 1
	checkFrame("just before the threshold", "")

	nowMillis++
	checkFrame("at the threshold", alertAfter10s, silenceNotice)

	nowMillis += 5000
	checkFrame("five seconds later", alertAfter15s, silenceNotice)

	env.channels[1].HeadSince = nowMillis // the broker has responded, and the next request is in flight
	checkFrame("after a response", "", silenceNotice, recoveryNotice)

	nowMillis += model.SilentAfter
	checkFrame("in a second silence", alertAfter10s, silenceNotice, recoveryNotice, silenceNotice)

	// A broker that goes down has not recovered, so there is no further notice.
	env.channels = env.channels[:1]
	checkFrame("after the broker's death", "", silenceNotice, recoveryNotice, silenceNotice)
}
