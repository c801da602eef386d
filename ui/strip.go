package ui

import (
	"slices"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// A healthCount is one of the counts in the health strip, such as the number of offline partitions.
type healthCount struct {
	n           int
	st          style
	text, short string
	counts      func(query.Partition) bool
	view        view // that lists it, if it does not count partitions
	reassures   bool // it is shown even if it is zero
}

// healthCounts are those that the strip shows, worst first.
func (d *dashboard) healthCounts() []healthCount {
	a := d.frame.Attention
	if a == nil {
		return nil
	}
	brokers, deletions := "brokers down", "deletions blocked"
	if a.BrokersDown == 1 {
		brokers = "broker down"
	}
	if a.DeletionsWaiting == 1 {
		deletions = "deletion blocked"
	}
	var services model.ServiceCounts
	if a.Services != nil {
		services = a.Services.Counts
	}
	with := func(wanted ...model.Service) func(query.Partition) bool {
		return func(p query.Partition) bool { return slices.Contains(wanted, p.Found.Service(p.Name)) }
	}
	calm := a.Offline+services.Refusing()+a.UnderReplicated+a.BrokersDown+a.DeletionsWaiting == 0
	return slices.DeleteFunc([]healthCount{
		{n: a.Offline, st: bad, text: "offline", short: "offline", counts: with(model.ServiceOffline), reassures: calm},
		{n: services.Refusing(), st: bad, text: words.RefusingText(services), short: "no acks=all", counts: with(model.ServiceNoAcksAll, model.ServiceRefused)},
		{n: a.UnderReplicated, st: warn, text: "under-replicated", short: "under-repl.", counts: query.Partitions.Find("under-replicated").Flag, reassures: calm},
		{n: a.BrokersDown, st: warn, text: brokers, short: "down", view: &d.brokers},
		{n: a.DeletionsWaiting, st: warn, text: deletions, short: "to delete", view: &d.deletion},
		{n: a.NotPreferred, st: plain, text: "not preferred", short: "not preferred", counts: query.Partitions.Find("not-preferred").Flag},
	}, func(c healthCount) bool { return c.n == 0 && !c.reassures })
}

// alsoDeleting accounts for the rest of OfflinePartition in the graph.
func (d *dashboard) alsoDeleting(what string) string {
	a, census := d.frame.Attention, d.following.Census(d.frame, "")
	drawn, _ := census.Count(graph.OfPartitions(model.OfflinePartition))
	if a.OfflineDeleting == 0 || drawn <= a.Offline { // a controller's memory has them as NonExistent
		return ""
	}
	return " + " + itoa(min(a.OfflineDeleting, drawn-a.Offline)) + " " + what
}

// open lists what is counted.
func (c healthCount) open(d *dashboard) {
	if c.view != nil {
		d.show(c.view)
	} else {
		d.goTo(&d.partitions, d.partitions.narrow(scopeOf(c.text, c.counts)))
	}
}

// nextCount is the count of partitions after the one that is listed, or the first.
func (d *dashboard) nextCount() (c healthCount, ok bool) {
	list := slices.DeleteFunc(d.healthCounts(), func(c healthCount) bool { return c.view != nil || c.n == 0 })
	if len(list) == 0 {
		return c, false
	}
	at := -1
	if s := d.partitions.scope; s != nil && d.view == &d.partitions {
		at = slices.IndexFunc(list, func(c healthCount) bool { return c.text == s.name })
	}
	return list[(at+1)%len(list)], true
}

var countKey = binding{Binding: bind("list problems", "!"), does: "list offline partitions; press again for the next category in the " +
	"header", footer: changing,
	label: func(d *dashboard) string { c, _ := d.nextCount(); return "list " + c.short },
	disabled: func(d *dashboard) string {
		if _, ok := d.nextCount(); !ok {
			return "no problem partitions to list"
		}
		if d.frame.Past != nil {
			return ""
		}
		return cannotKnow(d)
	},
	run: func(d *dashboard) { c, _ := d.nextCount(); c.open(d) }}

// midEvent tells that the screen stands within an event. The graphs then show the controller's memory, which is
// ahead of the znodes that the strip counts, or behind them.
func (d *dashboard) midEvent() bool {
	switch d.frame.At.(type) {
	case nil, *model.End:
		return false
	}
	return d.pace.IsStill(d.frame) && !d.frame.Mode.Beside()
}

// drawStrip says in one row how the cluster is.
func (d *dashboard) drawStrip(a area) {
	f, counts := d.frame, d.healthCounts()
	x := 1
	switch {
	case f.Attention == nil:
		x = a.Put(x, 0, faint, "health: not checked yet")
	case facts.IsStale(f):
		x, counts = a.Put(x, 0, warn, "health unknown; showing the state as of "+d.clock(f.Connection.Since)), nil
	case f.Attention.Unknown != "":
		x, counts = a.Put(x, 0, warn, "health unknown: "+f.Attention.Unknown), nil
	case d.midEvent():
		x = a.Put(x, 0, faint, "in ZooKeeper: ")
	}
	if len(counts) > 0 && counts[0].text == "offline" {
		counts[0].text += d.alsoDeleting("being deleted")
		counts[0].short += d.alsoDeleting("deleting")
	}
	over := x - keyGap - a.W
	for _, c := range counts {
		over += len(itoa(c.n)) + 1 + len(c.text) + keyGap
	}
	texts := make([]string, len(counts))
	for i, c := range slices.Backward(counts) {
		texts[i] = c.text
		if over > 0 {
			texts[i], over = c.short, over-len(c.text)+len(c.short)
		}
	}
	for i, c := range d.healthCounts()[:len(counts)] {
		text := itoa(c.n) + " " + texts[i]
		if x+canvas.Width(text) > a.W && i > 0 {
			text = canvas.Ellipsis
		}
		if c.n == 0 || d.midEvent() {
			c.st = faint
		}
		end := a.Put(x, 0, c.st, text)
		onClick(a.Sub(x, 0, end-x, 1), c.open)
		if text == canvas.Ellipsis {
			return
		}
		x = end + keyGap
	}
	if counts != nil && !slices.ContainsFunc(counts, func(c healthCount) bool { return c.n > 0 }) {
		if list := f.Attention.Concerns; len(list) > 0 && list[0].Severity != model.SeverityInfo {
			x = a.Put(x, 0, panes.SeveritySigns[list[0].Severity].Style, list[0].Text)
		}
	}
	if size := sizeText(f); x+canvas.Width(size) < a.W {
		a.PutRight(a.W, 0, faint, size)
	}
}

func sizeText(f *model.Frame) string {
	if f.View == nil || f.Progress != nil || !f.Mode.Beside() && !f.Controller.Self {
		return ""
	}
	text := model.Plural(len(f.Brokers), "broker") + ", " + model.Plural(f.View.TopicCount, "topic") + ", " + model.Plural(f.View.PartitionCount(), "partition")
	if f.QueueLen > 0 {
		text += ", " + model.Plural(f.QueueLen, "event") + " queued"
	}
	return text
}
