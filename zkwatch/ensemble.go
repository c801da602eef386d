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
	"kstate/internal/util/text"
	"kstate/model"
)

const (
	// statusTimeout limits one query of the servers' status.
	statusTimeout = time.Second
	// statusMaxAge is how long Ensemble caches the status while the connection is healthy.
	statusMaxAge = 10 * time.Second
	// maxStatusBytes limits how much of a response to srvr is read.
	maxStatusBytes = 4 << 10

	// quorumCheckDelay is how long Dial waits for a session before it queries the servers' status.
	quorumCheckDelay = 300 * time.Millisecond
	// usualElectionTime is how long an ensemble may lack a leader even though it has a majority.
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
	var wg sync.WaitGroup
	for i, name := range c.address.Servers {
		wg.Go(func() { byName[i] = c.queryName(ctx, name) })
	}
	wg.Wait()
	return &model.Ensemble{Servers: slices.Concat(byName...)}
}

// reconcileWithSession corrects a status that is outdated or incomplete. If the Conn is connected
// with a normal session, its server must be serving, whatever the query found. The argument may be
// nil, and is not modified.
func (c *Conn) reconcileWithSession(e *model.Ensemble) *model.Ensemble {
	s := c.session()
	if e == nil || s == nil {
		return e
	}
	l := s.currentLink()
	if l == nil || l.readOnly {
		return e
	}

	own := slices.IndexFunc(e.Servers, func(server model.EnsembleServer) bool {
		return server.Address == l.server || server.Address == l.RemoteAddr().String()
	})
	if own < 0 || e.Servers[own].State == model.ServerServing {
		return e
	}

	servers := slices.Clone(e.Servers)
	if e.LacksQuorum() {
		// The session proves that there is a quorum, so reports to the contrary are outdated.
		for i, server := range servers {
			if server.State == model.ServerNotServing || server.State == model.ServerReadOnly {
				servers[i].State = model.ServerUnknown
			}
		}
	}
	servers[own].State = model.ServerServing
	return &model.Ensemble{Servers: servers}
}

// isServing reports whether every server behind a name says that it is part of a quorum.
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

// queryName queries every address that a name resolves to, and returns the status of each server
// behind the name. A single server is reported under the name instead of its address.
func (c *Conn) queryName(ctx context.Context, name string) []model.EnsembleServer {
	addresses, err := c.resolve(ctx, name)
	if err != nil {
		return []model.EnsembleServer{{Address: name, State: model.ServerUnreachable}}
	}

	statuses := make([]model.EnsembleServer, len(addresses))
	var wg sync.WaitGroup
	for i, address := range addresses {
		wg.Go(func() {
			statuses[i] = c.queryAddress(ctx, name, address)
			statuses[i].Address = address
		})
	}
	wg.Wait()

	servers := distinctServers(statuses)
	if len(servers) == 1 {
		servers[0].Address = name
	}
	return servers
}

// distinctServers filters the statuses of one name's addresses. The addresses may belong to several
// servers, or to one server that listens on only some of them, or on both IPv4 and IPv6. So it
// keeps the listening addresses of one IP version, or just the first address if none is listening.
func distinctServers(statuses []model.EnsembleServer) []model.EnsembleServer {
	listens := func(s model.EnsembleServer) bool {
		return s.State != model.ServerRefusing && s.State != model.ServerUnreachable
	}
	isIPv6 := func(s model.EnsembleServer) bool { return strings.HasPrefix(s.Address, "[") }

	first := statuses[0]
	if i := slices.IndexFunc(statuses, listens); i >= 0 {
		first = statuses[i]
	}
	return slices.DeleteFunc(statuses, func(s model.EnsembleServer) bool {
		keep := s == first || (listens(s) && isIPv6(s) == isIPv6(first))
		return !keep
	})
}

// queryAddress sends srvr to one address. The name is used to verify the server's TLS certificate.
// The connection stays open until ctx is done.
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
		conn, err = c.startTLS(ctx, socket, name)
		if err != nil {
			return model.EnsembleServer{State: model.ServerUnknown}
		}
	}
	if _, err := io.WriteString(conn, "srvr"); err != nil {
		return model.EnsembleServer{State: model.ServerUnknown}
	}

	// Ignore read errors, because a server may reset the connection after it has responded.
	output, _ := io.ReadAll(io.LimitReader(conn, maxStatusBytes))
	return parseSrvr(string(output))
}

// parseSrvr parses the output of the srvr command. ZooKeeper: StatCommand, ServerStats.toString.
func parseSrvr(output string) model.EnsembleServer {
	var server model.EnsembleServer
	for line := range strings.Lines(output) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		switch {
		case strings.Contains(line, "not currently serving requests"):
			server.State = model.ServerNotServing
		case name == "Mode" && value == "read-only":
			server.State = model.ServerReadOnly
		case name == "Mode":
			server.State = model.ServerServing
			server.Role = text.Printable(value)
		case name == "Latency min/avg/max":
			if millis := strings.Split(value, "/"); len(millis) == 3 {
				server.Latency, _ = time.ParseDuration(millis[1] + "ms")
				server.MaxLatency, _ = time.ParseDuration(millis[2] + "ms")
			}
		}
	}
	return server
}

// Ensemble returns the cached status of the servers, or nil if none is available yet. It never blocks. If the
// status is stale, Ensemble refreshes it in the background, using the same query as [Conn.AskServers]. The
// status is stale after 10 seconds, or sooner if there is no connection or no quorum.
func (c *Conn) Ensemble() *model.Ensemble { return c.reconcileWithSession(c.loadAndRefreshEnsemble()) }

// loadAndRefreshEnsemble returns the last known status. If that is stale, it also starts a refresh.
func (c *Conn) loadAndRefreshEnsemble() *model.Ensemble {
	c.mu.Lock()
	defer c.mu.Unlock()

	maxAge := statusMaxAge
	if c.state.Phase != Connected || c.ensemble.Load().LacksQuorum() {
		maxAge = 2 * statusTimeout
	}
	if !c.closed && time.Since(c.ensembleQueriedAt) >= maxAge {
		c.ensembleQueriedAt = time.Now()
		go func() { c.ensemble.Store(c.queryServers(context.Background())) }()
	}
	return c.ensemble.Load()
}

// awaitLostQuorum polls the servers while Dial waits for a session. It returns true as soon as the
// lack of a quorum makes further waiting pointless. It returns false if the servers don't report a
// lack of quorum, or when ctx is done. It leaves the last status in c.ensemble.
func (c *Conn) awaitLostQuorum(ctx context.Context) bool {
	sleep(ctx, quorumCheckDelay)
	for round := 1; ctx.Err() == nil; round++ {
		e := c.queryServers(ctx)
		if ctx.Err() != nil {
			return false
		}
		c.ensemble.Store(e)
		if !e.LacksQuorum() {
			return false
		}

		// The first round may have coincided with an ordinary election.
		mayGrantSession := e.Count(model.ServerUnknown, model.ServerReadOnly) > 0
		if round > 1 && !mayGrantSession {
			return true
		}
		sleep(ctx, usualElectionTime)
	}
	return false
}

// noQuorumError returns an error that lists each server's last known state.
func (c *Conn) noQuorumError() error {
	var states []string
	for _, s := range c.ensemble.Load().Servers {
		states = append(states, s.Address+" "+s.State.String())
	}
	return fmt.Errorf("ZooKeeper has no quorum, as far as these servers show: %s. "+
		"Start a majority of the ensemble, and check that its servers reach each other. "+
		"Until then, --zookeeper-data reads a server's files",
		strings.Join(states, "; "))
}
