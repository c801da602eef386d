package ui

import "testing"

func TestWhatIfWarnsOfStallOnlyForCrash(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "crash", "brokers 3\ntopic orders 3x3\nstart:\n wait idle\n")

	o.waitUntilIdle()
	o.pressKeys(keyElect, offlineTab)
	o.waitForInOrder("would move", "A crash stalls acks=all writes")

	o.pressKeys(shutdownTab)
	o.waitForInOrder("shuts down", "would move")
	checkOmits(t, "a controlled shutdown", o.text(), "stalls")
}
