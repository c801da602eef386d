package app

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"kstate/engine"
	"kstate/model"
)

// leftoversTimeout is how long the search for replicas on kstate's id may delay its exit.
const leftoversTimeout = 15 * time.Second

// maxLeftovers is how many of their partitions are named.
const maxLeftovers = 100

// notifyOfLeftovers follows a term that has ended without a repair, while kstate keeps running.
func (c *Control) notifyOfLeftovers() {
	c.awaitSuccessor()
	report := c.findLeftovers()
	holder, _ := (&znodeReader{c.admin.Conn}).controllerID()
	if holder == c.id { // kstate is the controller again and may be repairing them; it will recheck when this term ends
		return
	}
	for _, line := range report {
		c.Session().Notify(model.Warn, model.Printable(strings.ReplaceAll(line, "\n  ", " ")))
	}
}

// findLeftovers names the partitions that brokers have assigned to kstate's id, with the command that repairs them.
func (c *Control) findLeftovers() (report []string) {
	zr := &znodeReader{c.admin.Conn}
	stillListed := c.awaitDelisting(zr)
	topics, err := zr.topics()
	if err != nil {
		return c.unknownLeftovers(err)
	}
	var names []string
	for _, z := range topics {
		a, _, _ := model.DecodeTopic(z.Path, z.Data) // no broker has written one that is invalid
		for _, p := range a.Partitions {
			if slices.Contains(p.Replicas, c.id) {
				names = append(names, model.TP(model.ChildName(z.Path), p.Partition).String())
			}
		}
	}
	if count := len(names); count > 0 {
		if count > maxLeftovers {
			names = append(names[:maxLeftovers], fmt.Sprintf("and %d more", count-maxLeftovers))
		}
		report = append(report,
			fmt.Sprintf("WARNING: brokers have placed replicas of %s on kstate's id %d: %s",
				model.Plural(count, "partition"), c.id, strings.Join(names, ", ")),
			fmt.Sprintf("to move the replicas off id %d:\n  kstate reassign --replace-broker %[1]d --allow-fewer-replicas%s", c.id, c.opt.ClusterFlags))
	}
	if stillListed {
		report = append(report, fmt.Sprintf("some brokers still list id %d and may place new replicas on it. Check later:\n  kstate audit%s",
			c.id, c.opt.ClusterFlags))
	}
	return report
}

func (c *Control) unknownLeftovers(why error) []string {
	return []string{fmt.Sprintf("kstate can't tell whether replicas are left on kstate's id %d (%v). See:\n  kstate audit%s",
		c.id, why, c.opt.ClusterFlags)}
}

// awaitDelisting waits until the successor's metadata has reached the brokers. Until then they count kstate as a
// broker when they create a topic.
func (c *Control) awaitDelisting(zr *znodeReader) (stillListed bool) {
	ctx, cancel := context.WithTimeout(context.Background(), c.timeout(successorTimeout))
	defer cancel()
	brokers, _ := zr.registeredBrokers() // the caller's next read reports a failure
	if holder, _ := zr.controllerID(); holder == engine.NoController {
		return len(brokers) > 0
	}
	var listed atomic.Bool
	var asking sync.WaitGroup
	for _, b := range brokers {
		asking.Go(func() {
			if c.staysListedBy(ctx, b) {
				listed.Store(true)
			}
		})
	}
	asking.Wait()
	return listed.Load()
}

// staysListedBy asks a broker until it no longer lists kstate, or ctx ends. It is false if the broker never answers.
func (c *Control) staysListedBy(ctx context.Context, b model.Broker) (listed bool) {
	node, err := newBrokerClient(b, c.opt.Settings)
	if err != nil {
		return false
	}
	defer node.Close()
	for {
		brokers, err := node.Brokers(ctx)
		if err != nil {
			return listed
		}
		_, listed = brokers[c.id]
		if !listed {
			return false
		}
		time.Sleep(successorPollPeriod)
	}
}
