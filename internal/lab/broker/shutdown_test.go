package broker

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kstate/internal/util/oserr"
	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// These tests stop broker 1 of a testLab (lab_test.go), and respond to its ControlledShutdown
// requests for the controller (fake_controller_test.go). sendMetadata tells a broker where that
// controller is. An old release looks in ZooKeeper instead.

// createControllerZnode names the fake controller in /controller.
func (l *testLab) createControllerZnode() {
	l.createZnode("/controller", fmt.Sprintf(`{"version":1,"brokerid":%d,"timestamp":"1"}`, controllerID))
}

// registerController puts the fake controller's address in ZooKeeper, as a broker's registration.
func (l *testLab) registerController() {
	const registration = `{"version":4,"host":"127.0.0.1","port":%[1]d,"jmx_port":-1,` +
		`"endpoints":["PLAINTEXT://127.0.0.1:%[1]d"],"timestamp":"1"}`
	l.createZnode(fmt.Sprint("/brokers/ids/", controllerID), fmt.Sprintf(registration, l.controller.port()))
}

// sendControllerAddressToOldBroker puts the fake controller's address in the metadata cache of broker 1.
// Unlike sendMetadata, it uses a version of UpdateMetadata that Kafka 2.8 supports.
func (l *testLab) sendControllerAddressToOldBroker() {
	l.t.Helper()
	const version = 7
	req := withoutBrokerEpoch.updateMetadataInVersion(version, clusterMetadata{controller: controllerID})
	req.LiveBrokers = append(req.LiveBrokers, newLiveBroker(controllerID, "127.0.0.1", l.controller.port()))

	resp := l.mustCall(1, req).(*kmsg.UpdateMetadataResponse)
	mustEqual(l.t, "UpdateMetadata error", resp.ErrorCode, codeNone)
}

// stopInBackground calls Stop on broker 1 and returns a channel that gets the result.
func (l *testLab) stopInBackground() <-chan Shutdown {
	done := make(chan Shutdown, 1)
	go func() {
		result, err := l.broker(1).Stop(l.ctx)
		if err != nil {
			l.t.Errorf("Stop: %v", err)
		}
		done <- result
	}()
	return done
}

// checkShutdownFailed checks that a controlled shutdown gave up with an error.
func checkShutdownFailed(t *testing.T, got Shutdown, wantAttempts int) {
	t.Helper()
	if got.Controlled || got.Err == nil {
		t.Errorf("got %+v, want an uncontrolled shutdown with an error", got)
	}
	checkEqual(t, "attempts", got.Attempts, wantAttempts)
}

func TestControlledShutdown(t *testing.T) {
	lab := startLab(t, labOptions{brokers: []int32{1, 2}})
	lab.sendMetadata(toBrokers(1, 2))
	broker := lab.broker(1)
	epoch := broker.Snapshot().Epoch
	session := broker.SessionID()

	done := lab.stopInBackground()
	call := lab.nextControlledShutdown()
	checkEqual(t, "request version", call.req.Version, 3)
	checkEqual(t, "broker ID", call.req.BrokerID, 1)
	checkEqual(t, "broker epoch", call.req.BrokerEpoch, epoch)

	checkAcceptsLeaderWhileStopping(t, lab)

	// Once the controller agrees, the broker closes its session and its port.
	call.respond(codeNone)
	checkEqual(t, "result", <-done, Shutdown{Controlled: true, Attempts: 1})
	checkEqual(t, "registered after the shutdown", lab.isRegistered(1), false)
	checkEqual(t, "session is open", slices.Contains(lab.store.Sessions(), session), false)
	if _, err := lab.dial(1); !oserr.IsRefused(err) {
		t.Errorf("dial: got %v, want connection refused", err)
	}

	// It can now be started again, but not stopped.
	if _, err := broker.Stop(lab.ctx); err == nil {
		t.Error("Stop of a stopped broker succeeded, want an error")
	}
	if err := broker.Start(lab.ctx); err != nil {
		t.Errorf("Start after the shutdown: %v", err)
	}
}

// While broker 1 waits for the controller, it still accepts a new leader, but doesn't fetch from it.
func checkAcceptsLeaderWhileStopping(t *testing.T, lab *testLab) {
	state := partitionState{tp: tp0, id: topicID, leader: 2, replicas: []int32{1, 2}, isr: []int32{2}}
	lab.sendLeaderAndISR(state, toBrokers(1, 2))

	checkEqual(t, "up", lab.broker(1).Snapshot().Up, true)
	checkEqual(t, "stopping", lab.broker(1).Snapshot().Stopping, true)
	checkEqual(t, "leader of t-0", lab.replica(1, tp0).Leader, 2)
	checkEqual(t, "fetching", lab.replica(1, tp0).Fetching, false)
	checkEqual(t, "registered before the response", lab.isRegistered(1), true)
}

func TestControlledShutdownGivesUpAfterThreeAttempts(t *testing.T) {
	lab := startLab(t, labOptions{brokers: []int32{1}, settings: Settings{ControlledShutdownBackoff: time.Millisecond}})
	lab.sendMetadata(toBrokers(1))
	stillLed := []model.TopicPartition{model.TP("t", 4), model.TP("t", 5)}

	// Each attempt fails in another way: an error, a lost connection, and partitions that the broker still leads.
	done := lab.stopInBackground()
	lab.nextControlledShutdown().respond(codeStaleControllerEpoch)
	lab.nextControlledShutdown().hangUp()
	lab.nextControlledShutdown().respond(codeNone, stillLed...)
	result := <-done

	checkShutdownFailed(t, result, 3)
	checkEqual(t, "remaining partitions", result.Remaining, stillLed)
	checkEqual(t, "registered", lab.isRegistered(1), false)
	if event := lab.waitForEvent(1, Stopped); event.Err == nil {
		t.Error("the Stopped event has no error, want the reason for the failure")
	}
}

func TestControlledShutdownFailsWithoutController(t *testing.T) {
	settings := Settings{ControlledShutdownBackoff: time.Millisecond, ControlledShutdownRetries: 2}
	lab := startLab(t, labOptions{brokers: []int32{1}, settings: settings})

	result := <-lab.stopInBackground()

	checkShutdownFailed(t, result, 2)
}

func TestControlledShutdownCanBeDisabled(t *testing.T) {
	lab := startLab(t, labOptions{brokers: []int32{1}, settings: Settings{NoControlledShutdown: true}})
	lab.sendMetadata(toBrokers(1))

	result := <-lab.stopInBackground()

	checkEqual(t, "controlled", result.Controlled, false)
	checkEqual(t, "attempts", result.Attempts, 0)
	checkEqual(t, "registered", lab.isRegistered(1), false)
}

func TestOldReleaseFindsControllerInZooKeeper(t *testing.T) {
	tests := []struct {
		ibp         model.InterBrokerProtocol
		wantVersion int16
	}{
		{model.IBP_2_8_IV1, 3},
		{model.IBP_2_2_IV0, 2},
		{model.IBP_1_0_IV0, 1},
	}
	for _, tt := range tests {
		t.Run(tt.ibp.String(), func(t *testing.T) {
			lab := startLab(t, labOptions{brokers: []int32{1}, settings: Settings{
				Release:                   model.IBP_2_8_IV1,
				InterBrokerProtocol:       tt.ibp,
				ControlledShutdownBackoff: time.Millisecond,
				ControlledShutdownRetries: 1,
			}})
			lab.createControllerZnode()
			lab.registerController()

			done := lab.stopInBackground()
			call := lab.nextControlledShutdown()
			checkEqual(t, "request version", call.req.Version, tt.wantVersion)
			call.respond(codeNone)

			if result := <-done; !result.Controlled {
				t.Errorf("got %+v, want a controlled shutdown", result)
			}
		})
	}
}

// An old release ignores its metadata cache, even if the controller's address is in there.
func TestOldReleaseCannotFindUnregisteredController(t *testing.T) {
	lab := startLab(t, labOptions{brokers: []int32{1}, settings: Settings{
		Release:                   model.IBP_2_8_IV1,
		InterBrokerProtocol:       model.IBP_2_8_IV1,
		ControlledShutdownRetries: 1,
	}})
	lab.sendControllerAddressToOldBroker()
	lab.createControllerZnode()

	select {
	case result := <-lab.stopInBackground():
		checkShutdownFailed(t, result, 1)
	case call := <-lab.controller.calls:
		t.Errorf("the controller got a %T, want no request", call.request)
	}
}

func TestKillInterruptsControlledShutdown(t *testing.T) {
	lab := startLab(t, labOptions{brokers: []int32{1}})
	lab.sendMetadata(toBrokers(1))
	stopErr := make(chan error, 1)
	go func() {
		_, err := lab.broker(1).Stop(lab.ctx)
		stopErr <- err
	}()
	lab.nextControlledShutdown()

	lab.broker(1).Kill()

	if err := <-stopErr; err == nil {
		t.Error("Stop of a killed broker succeeded, want an error")
	}
	checkEqual(t, "registered", lab.isRegistered(1), true)
}
