package broker

import ()

// set replaces the behavior of broker 1.
func (l *lab) set(x Behavior) {
	l.t.Helper()
	l.broker(1).SetBehavior(x)
}

func (l *lab) peer(id int32) *peer {
	l.t.Helper()
	p, err := l.dial(id)
	if err != nil {
		l.t.Fatal(err)
	}
	return p
}
