package broker

import (
	"github.com/twmb/franz-go/pkg/kmsg"
)

// set replaces the behavior of broker 1.
func (l *lab) set(x Behavior) {
	l.t.Helper()
	l.broker(1).SetBehavior(x)
}

// reply is a call that is under way.
type reply struct {
	resp kmsg.Response
	err  error
}

func (p *peer) start(req kmsg.Request) <-chan reply {
	out := make(chan reply, 1)
	go func() {
		resp, err := p.call(req)
		out <- reply{resp, err}
	}()
	return out
}

func (l *lab) peer(id int32) *peer {
	l.t.Helper()
	p, err := l.dial(id)
	if err != nil {
		l.t.Fatal(err)
	}
	return p
}
