package security

import (
	"fmt"
	"strings"

	"kstate/internal/kafka/kerberos"
)

// A Mechanism is a value of Kafka's sasl.mechanism config.
type Mechanism string

const (
	GSSAPI      Mechanism = "GSSAPI" // Kafka's default
	Plain       Mechanism = "PLAIN"
	ScramSHA256 Mechanism = "SCRAM-SHA-256"
	ScramSHA512 Mechanism = "SCRAM-SHA-512"
)

// loginModules maps each supported mechanism to the class of its JAAS login module.
var loginModules = map[Mechanism]string{
	GSSAPI:      "Krb5LoginModule",
	Plain:       "PlainLoginModule",
	ScramSHA256: "ScramLoginModule",
	ScramSHA512: "ScramLoginModule",
}

// parseMechanism parses a sasl.mechanism value, ignoring case.
func parseMechanism(s string) (Mechanism, error) {
	m := Mechanism(strings.ToUpper(strings.TrimSpace(s)))
	if _, supported := loginModules[m]; supported {
		return m, nil
	}
	return "", fmt.Errorf("%q is not supported, only GSSAPI, PLAIN, SCRAM-SHA-256 and SCRAM-SHA-512", Excerpt(s))
}

// A Credential holds a client's SASL mechanism and the secrets that it authenticates with.
type Credential struct {
	Mechanism Mechanism
	User      string // for PLAIN and SCRAM
	Password  string // for PLAIN and SCRAM
	Origin    string // the setting or JAAS section that it came from; may be empty

	// These are set only for GSSAPI.
	tickets *kerberos.Client
	service string // the brokers' service name, usually kafka
}

// String describes the mechanism and user, omitting the password.
func (c Credential) String() string {
	if c.tickets != nil {
		return fmt.Sprintf("%s as %s", c.Mechanism, c.tickets)
	}
	return fmt.Sprintf("%s as %s", c.Mechanism, c.User)
}

// GoString returns the same text as String, so that %#v doesn't print the password.
func (c Credential) GoString() string { return c.String() }

// describeWithOrigin is like String, but adds the origin, so that an error shows what to edit.
func (c Credential) describeWithOrigin() string {
	if c.Origin == "" {
		return c.String()
	}
	return fmt.Sprintf("%s (%s)", c, c.Origin)
}
