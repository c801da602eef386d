package security

import (
	"bytes"
	"crypto/subtle"
	"fmt"
)

// A plainExchange is the server side of a PLAIN authentication (RFC 4616). The client sends a
// single message with the authorization ID, user name and password, separated by NUL bytes.
// Kafka: PlainSaslServer.
type plainExchange struct {
	passwords map[string]string // by user name
	user      string
}

func (x *plainExchange) Next(message []byte) (answer []byte, done bool, err error) {
	parts := bytes.Split(message, []byte{0})
	if len(parts) != 3 {
		return nil, false, fmt.Errorf("the message of PLAIN has %d parts, not 3", len(parts))
	}
	authzID := string(parts[0])
	user := string(parts[1])
	password := parts[2]

	expected, userExists := x.passwords[user]
	passwordMatches := subtle.ConstantTimeCompare([]byte(expected), password) == 1
	switch {
	case user == "" || len(password) == 0:
		return nil, false, &Refusal{"Authentication failed: username or password not specified"}
	case !userExists || !passwordMatches:
		return nil, false, &Refusal{"Authentication failed: Invalid username or password"}
	case authzID != "" && authzID != user:
		return nil, false, &Refusal{authzIDMismatchText}
	}

	x.user = user
	return nil, true, nil
}

func (x *plainExchange) User() string { return x.user }
