package zkwatch

import (
	"context"
	"errors"
	"net"
	"sync/atomic"

	"kstate/model"
)

// This file has both sides of a made-up SASL mechanism. A login takes two rounds: the client sends
// saslGreeting and then a password, and the server accepts only saslPassword.
const (
	saslGreeting = "hello"
	saslPassword = "secret"
)

// fakeSASL is the client's side, for Options.SASL.
type fakeSASL struct {
	password string
	noTicket atomic.Bool // makes Begin fail, like Kerberos without a ticket
}

func (f *fakeSASL) User() string   { return "ann" }
func (f *fakeSASL) String() string { return "ann (her file)" }

func (f *fakeSASL) Begin(context.Context, string) (SASLExchange, error) {
	if f.noTicket.Load() {
		return nil, errors.New("there is no ticket")
	}
	return &fakeExchange{tokens: []string{saslGreeting, f.password}}, nil
}

type fakeExchange struct {
	tokens []string // those that have yet to be sent
}

func (e *fakeExchange) Refused() string { return "the password is wrong" }

func (e *fakeExchange) Next([]byte) (token []byte, done bool, err error) {
	if len(e.tokens) == 0 {
		return nil, true, nil
	}
	token = []byte(e.tokens[0])
	e.tokens = e.tokens[1:]
	return token, false, nil
}

// A saslProxy is the server's side. It stands in front of a testServer, which has no SASL, handles
// logins as ZooKeeper does, and forwards the other requests.
type saslProxy struct {
	backend *testServer

	requireLogin     bool        // ZooKeeper's sessionRequireClientSASLAuth
	rejectByClosing  bool        // send no error for a wrong password, like ZooKeeper 3.5
	rejectingAddress string      // reject even the right password when dialed at this address
	rejectAll        atomic.Bool // reject even the right password, at any address

	logins atomic.Int32 // the number of successful logins
}

func (p *saslProxy) dialContext(ctx context.Context, network, address string) (net.Conn, error) {
	backend, err := p.backend.dialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	clientEnd, proxyEnd := net.Pipe()
	go forwardResponses(backend, proxyEnd)
	go p.serveRequests(proxyEnd, backend, address)
	return clientEnd, nil
}

// forwardResponses copies whole frames, so that the proxy's own responses can't split one.
func forwardResponses(backend, client net.Conn) {
	defer client.Close()
	for frame := readFrame(backend); frame != nil; frame = readFrame(backend) {
		client.Write(frame)
	}
}

// serveRequests handles the requests of one connection, until the client leaves or is rejected.
func (p *saslProxy) serveRequests(client, backend net.Conn, address string) {
	defer backend.Close()

	connectRequest := readFrame(client)
	if connectRequest == nil {
		return
	}
	backend.Write(connectRequest)

	loggedIn := false
	for frame := readFrame(client); frame != nil; frame = readFrame(client) {
		request := decoder{b: frame[lengthSize:]}
		xid := request.int32()
		op := request.int32()

		if op != opSASL {
			if p.requireLogin && !loggedIn {
				p.reject(client, xid)
				return
			}
			backend.Write(frame)
			continue
		}

		token := string(request.buffer())
		if token == saslPassword && !p.rejectAll.Load() && address != p.rejectingAddress {
			loggedIn = true
			p.logins.Add(1)
		}
		if !loggedIn && token != saslGreeting {
			p.reject(client, xid)
			return
		}
		var challenge encoder
		challenge.str("go on")
		client.Write(replyFrame(replyHeader{xid: xid}, challenge.b))
	}
}

// reject sends the error, if any, that precedes the closing of the connection.
func (p *saslProxy) reject(client net.Conn, xid int32) {
	switch {
	case p.requireLogin:
		client.Write(replyFrame(replyHeader{xid: xid, code: codeSASLRequired}, nil))
	case !p.rejectByClosing:
		client.Write(replyFrame(replyHeader{xid: xid, code: model.CodeAuthFailed}, nil))
	}
}
