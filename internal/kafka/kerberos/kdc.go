package kerberos

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jcmturner/gokrb5/v8/iana/errorcode"
	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/jcmturner/gokrb5/v8/krberror"
	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/types"
)

// A ticket is a Kerberos ticket with its client principal, session key and expiry times.
type ticket struct {
	messages.Ticket
	client         Principal
	key            types.EncryptionKey
	end, renewTill time.Time
}

func ticketOf(who Principal, reply *messages.KDCRepFields) *ticket {
	part := &reply.DecryptedEncPart
	return &ticket{reply.Ticket, who, part.Key, part.EndTime, part.RenewTill}
}

// validFor tells whether the ticket will be valid after that time. It may be nil.
func (t *ticket) validFor(d time.Duration) bool { return t != nil && time.Until(t.end) > d }

// keytabTypes are the types of a keytab's keys that can be used, the best first.
var keytabTypes = append(slices.Clone(aesKeyTypes), etypeID.DES3_CBC_SHA1_KD, etypeID.RC4_HMAC)

// logIn gets a ticket-granting ticket with the newest of a principal's keys.
func (c *Config) logIn(who Principal, keys *keytab.Keytab) (*ticket, error) {
	var version uint32
	for _, e := range keys.Entries {
		version = max(version, e.KVNO)
	}
	settings, newest := *c.krb5, keytab.New()
	settings.LibDefaults.DefaultTktEnctypeIDs = nil // the KDC must choose a type that the keytab has
	for _, keyType := range keytabTypes {
		for _, e := range keys.Entries {
			if e.KVNO == version && e.Key.KeyType == keyType {
				newest.Entries = append(newest.Entries, e)
				settings.LibDefaults.DefaultTktEnctypeIDs = append(settings.LibDefaults.DefaultTktEnctypeIDs, keyType)
			}
		}
	}
	if len(newest.Entries) == 0 {
		return nil, errors.New("the types of the keytab's keys are not supported: export it with AES keys")
	}
	return c.runExchange(who, func() (*ticket, error) { return c.asExchange(who, newest, &settings) })
}

// grant gets a ticket for a service from the KDC of its realm, or with renew, the same one again.
func (c *Config) grant(tgt *ticket, service Principal, renew bool) (*ticket, error) {
	return c.runExchange(service, func() (*ticket, error) { return c.tgsExchange(tgt, service, renew) })
}

func (c *Config) runExchange(about Principal, exchange func() (*ticket, error)) (t *ticket, err error) {
	err = catchPanic(func() (err error) {
		t, err = exchange()
		return err
	})
	if err != nil {
		return nil, c.explain(err, about)
	}
	return t, nil
}

var (
	errUnknownService = errors.New("the KDC does not know the service")
	errOldKey         = errors.New("the KDC has another key for this principal, so the keytab is out of date. Compare the versions that klist -k and kvno show")
	errNoKDC          = errors.New("no KDC answers")
)

// explain says what an error means for the principal that was asked about.
func (c *Config) explain(err error, about Principal) error {
	is := func(code int32) bool { return kdcErrorCode(err) == code }
	cause, _ := errors.AsType[krberror.Krberror](err)
	switch {
	case is(errorcode.KDC_ERR_S_PRINCIPAL_UNKNOWN):
		return fmt.Errorf("%w %s", errUnknownService, about)
	case is(errorcode.KDC_ERR_C_PRINCIPAL_UNKNOWN):
		return errors.New("the KDC does not know this principal")
	case is(errorcode.KDC_ERR_CLIENT_REVOKED):
		return errors.New("the KDC has locked or disabled this principal")
	case is(errorcode.KDC_ERR_KEY_EXPIRED), is(errorcode.KDC_ERR_NAME_EXP):
		return errors.New("this principal or its password has expired")
	case is(errorcode.KDC_ERR_PREAUTH_FAILED), cause.RootCause == krberror.DecryptingError:
		return errOldKey
	case is(errorcode.KRB_AP_ERR_SKEW):
		return errors.New("the clocks of this host and of the KDC are too far apart")
	case is(errorcode.KDC_ERR_ETYPE_NOSUPP):
		return fmt.Errorf("the KDC has no suitable key for %s. RC4 and DES are not supported: give it AES keys", about)
	case errors.Is(err, errNoKDC):
		return fmt.Errorf("%w for the realm %s: %s", errNoKDC, about.Realm, c.describeKDCs(about.Realm))
	}
	return fmt.Errorf("no ticket for %s: %w", about, err)
}

func (c *Config) describeKDCs(realm string) string {
	if listed := c.listedKDCs(realm); len(listed) > 0 {
		return "tried " + strings.Join(listed, ", ") + " from " + c.name
	}
	return c.name + " names none. Add the realm there, or set KRB5_CONFIG to a file that has it"
}
