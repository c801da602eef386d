package zkwatch

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"kstate/internal/util/oserr"
	"kstate/model"
)

const (
	statusTimeout = time.Second
	statusMaxAge  = 10 * time.Second
	// slowDial is how long Dial tries before it asks the servers what is wrong.
	quorumCheckDelay = 300 * time.Millisecond
	// usualElection is how long an ensemble may be without a leader although it has a majority.
	usualElectionTime = time.Second
)

// AskServers queries all servers concurrently for their status, waiting at most one second. It uses
// srvr, the only four-letter command that ZooKeeper enables by default.
func (c *Conn) AskServers(ctx context.Context) *model.Ensemble {
	return c.reconcileWithSession(c.queryServers(ctx))
}

func (c *Conn) queryServers(ctx context.Context) *model.Ensemble {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	byName := make([][]model.EnsembleServer, len(c.address.Servers))
	var all sync.WaitGroup
	for i, name := range c.address.Servers {
		all.Go(func() { byName[i] = c.queryName(ctx, name) })
	}
	all.Wait()
	return &model.Ensemble{Servers: slices.Concat(byName...)}
}

// reconcileWithSession corrects answers that are old or were too slow: the server that holds the session is serving. Its
// quorum also outdates answers that show none. e may be nil.
func (c *Conn) reconcileWithSession(e *model.Ensemble) *model.Ensemble {
	s := c.session()
	if e == nil || s == nil {
		return e
	}
	s.mu.Lock()
	l := s.link
	s.mu.Unlock()
	if l == nil || l.readOnly {
		return e
	}
	own := slices.IndexFunc(e.Servers, func(x model.EnsembleServer) bool {
		return x.Address == l.server || x.Address == l.RemoteAddr().String()
	})
	if own < 0 || e.Servers[own].State == model.ServerServing {
		return e
	}
	servers := slices.Clone(e.Servers)
	for i := range servers {
		if e.LacksQuorum() && servers[i].State != model.ServerRefusing && servers[i].State.Out() {
			servers[i].State = model.ServerUnknown
		}
	}
	servers[own].State = model.ServerServing
	return &model.Ensemble{Servers: servers}
}

// isServing tells whether every address of a server's name says that it is part of a quorum.
func (c *Conn) isServing(ctx context.Context, name string) bool {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	e := model.Ensemble{Servers: c.queryName(ctx, name)}
	return e.Count(model.ServerServing) == len(e.Servers)
}

// HasOtherServers reports whether the connection string refers to more than one server. If a host
// name is known to resolve to several addresses, each address counts as a server.
func (c *Conn) HasOtherServers() bool {
	c.route.mu.Lock()
	defer c.route.mu.Unlock()
	return c.route.serverCount(c.address) > 1
}

// queryName asks each address of a name. These may be several servers, or one that listens on only some of them.
func (c *Conn) queryName(ctx context.Context, name string) []model.EnsembleServer {
	addresses, err := c.resolve(ctx, name)
	if err != nil {
		return []model.EnsembleServer{{Address: name, State: model.ServerUnreachable}}
	}
	found := make([]model.EnsembleServer, len(addresses))
	var all sync.WaitGroup
	for i, address := range addresses {
		all.Go(func() {
			found[i] = c.queryAddress(ctx, name, address)
			found[i].Address = address
		})
	}
	all.Wait()
	listens := func(s model.EnsembleServer) bool {
		return s.State != model.ServerRefusing && s.State != model.ServerUnreachable
	}
	isIPv6 := func(s model.EnsembleServer) bool { return strings.HasPrefix(s.Address, "[") }
	first := found[max(0, slices.IndexFunc(found, listens))]
	found = slices.DeleteFunc(found, func(s model.EnsembleServer) bool { return s != first && (!listens(s) || isIPv6(s) != isIPv6(first)) })
	if len(found) == 1 {
		found[0].Address = name
	}
	return found
}

func (c *Conn) queryAddress(ctx context.Context, name, address string) model.EnsembleServer {
	socket, err := c.dialFirst(ctx, "tcp", []string{address})
	switch {
	case oserr.IsRefused(err):
		return model.EnsembleServer{State: model.ServerRefusing}
	case err != nil:
		return model.EnsembleServer{State: model.ServerUnreachable}
	}
	context.AfterFunc(ctx, func() { socket.Close() })
	conn := socket
	if c.opt.TLS != nil {
		conn, err = startTLS(ctx, socket, c.opt.TLS, name)
	}
	if err == nil {
		_, err = io.WriteString(conn, "srvr")
	}
	if err != nil {
		return model.EnsembleServer{}
	}
	answer, _ := io.ReadAll(io.LimitReader(conn, 4<<10)) // a server may reset the connection after its answer
	return parseSrvr(string(answer))
}

// parseSrvr reads the answer. ZooKeeper: StatCommand, ServerStats.toString.
func parseSrvr(answer string) (s model.EnsembleServer) {
	for line := range strings.Lines(answer) {
		switch name, value, _ := strings.Cut(strings.TrimSpace(line), ": "); {
		case strings.Contains(line, "not currently serving requests"):
			s.State = model.ServerNotServing
		case name == "Mode" && value == "read-only":
			s.State = model.ServerReadOnly
		case name == "Mode":
			s.State, s.Role = model.ServerServing, model.Printable(value)
		case name == "Latency min/avg/max":
			if millis := strings.Split(value, "/"); len(millis) == 3 {
				s.Latency, _ = time.ParseDuration(millis[1] + "ms")
				s.MaxLatency, _ = time.ParseDuration(millis[2] + "ms")
			}
		}
	}
	return s
}

// Ensemble returns the cached status of the servers, or nil if none is available yet. It never blocks. If the
// status is stale, Ensemble refreshes it in the background, using the same query as [Conn.AskServers]. The
// status is stale after 10 seconds, or sooner if there is no connection or no quorum.
func (c *Conn) Ensemble() *model.Ensemble { return c.reconcileWithSession(c.cachedEnsemble()) }

func (c *Conn) cachedEnsemble() *model.Ensemble {
	c.mu.Lock()
	defer c.mu.Unlock()
	interval := statusMaxAge
	if c.state.Phase != Connected || c.ensemble.Load().LacksQuorum() {
		interval = 2 * statusTimeout
	}
	if !c.closed && time.Since(c.ensembleQueriedAt) >= interval {
		c.ensembleQueriedAt = time.Now()
		go func() { c.ensemble.Store(c.queryServers(context.Background())) }()
	}
	return c.ensemble.Load()
}

// awaitLostQuorum is true as soon as waiting for a session has no point, and false if the cause is another
// or ctx ends. It leaves the last answers in c.ensemble.
func (c *Conn) awaitLostQuorum(ctx context.Context) bool {
	sleep(ctx, quorumCheckDelay)
	for again := false; ctx.Err() == nil; again = true {
		e := c.queryServers(ctx)
		if ctx.Err() != nil {
			break
		}
		c.ensemble.Store(e)
		if !e.LacksQuorum() {
			break
		}
		if again && e.Count(model.ServerUnknown, model.ServerReadOnly) == 0 { // those may yet grant a session
			return true
		}
		sleep(ctx, usualElectionTime)
	}
	return false
}

func (c *Conn) noQuorumError() error {
	var states []string
	for _, s := range c.ensemble.Load().Servers {
		states = append(states, s.Address+" "+s.State.String())
	}
	return fmt.Errorf("ZooKeeper has no quorum, as far as these servers show: %s. Start a majority of the ensemble, and check that its servers reach each other. Until then, --zookeeper-data reads a server's files",
		strings.Join(states, "; "))
}
