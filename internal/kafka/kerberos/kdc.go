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
	client    Principal
	key       types.EncryptionKey
	expiresAt time.Time // when it expires
	renewTill time.Time // how far renewals can extend it
}

// ticketOf returns the ticket in a KDC's reply, which must have been decrypted.
func ticketOf(client Principal, reply *messages.KDCRepFields) *ticket {
	part := &reply.DecryptedEncPart
	return &ticket{Ticket: reply.Ticket, client: client, key: part.Key, expiresAt: part.EndTime, renewTill: part.RenewTill}
}

// validFor reports whether the ticket remains valid for longer than d. A nil ticket doesn't.
func (t *ticket) validFor(d time.Duration) bool { return t != nil && time.Until(t.expiresAt) > d }

// keytabTypes lists the key types that can be used to log in, with the best first.
var keytabTypes = append(slices.Clone(aesKeyTypes), etypeID.DES3_CBC_SHA1_KD, etypeID.RC4_HMAC)

// logIn obtains a ticket-granting ticket with the newest version of the client's keys.
func (c *Config) logIn(client Principal, keys *keytab.Keytab) (*ticket, error) {
	var newestVersion uint32
	for _, e := range keys.Entries {
		newestVersion = max(newestVersion, e.KVNO)
	}

	// Collect the usable keys of that version, with the best type first.
	newest := keytab.New()
	var keyTypes []int32
	for _, keyType := range keytabTypes {
		for _, e := range keys.Entries {
			if e.KVNO == newestVersion && e.Key.KeyType == keyType {
				newest.Entries = append(newest.Entries, e)
				keyTypes = append(keyTypes, keyType)
			}
		}
	}
	if len(newest.Entries) == 0 {
		return nil, errors.New("the types of the keytab's keys are not supported: export it with AES keys")
	}

	// The KDC must choose a key type that the keytab has.
	settings := *c.krb5
	settings.LibDefaults.DefaultTktEnctypeIDs = keyTypes
	return c.runExchange(client, func() (*ticket, error) { return c.asExchange(client, newest, &settings) })
}

// requestFromTGS obtains a ticket for a service from the KDC of the service's realm, or renews tgt.
func (c *Config) requestFromTGS(tgt *ticket, service Principal, mode tgsMode) (*ticket, error) {
	return c.runExchange(service, func() (*ticket, error) { return c.tgsExchange(tgt, service, mode) })
}

// runExchange runs an exchange with a KDC, and turns its error or panic into a message for the
// operator. The subject is the client of a login, or the service of a ticket request.
func (c *Config) runExchange(subject Principal, exchange func() (*ticket, error)) (t *ticket, err error) {
	err = catchPanic(func() (err error) {
		t, err = exchange()
		return err
	})
	if err != nil {
		return nil, c.describeFailure(err, subject)
	}
	return t, nil
}

var (
	errUnknownService = errors.New("the KDC does not know the service")
	errOldKey         = errors.New("the KDC has another key for this principal, so the keytab is out of date. Compare the versions that klist -k and kvno show")
	errNoKDC          = errors.New("no KDC answers")
)

// describeFailure returns an error that says what an exchange's error means for its subject.
func (c *Config) describeFailure(err error, subject Principal) error {
	code := kdcErrorCode(err)
	libraryErr, _ := errors.AsType[krberror.Krberror](err)
	switch {
	case code == errorcode.KDC_ERR_S_PRINCIPAL_UNKNOWN:
		return fmt.Errorf("%w %s", errUnknownService, subject)
	case code == errorcode.KDC_ERR_C_PRINCIPAL_UNKNOWN:
		return errors.New("the KDC does not know this principal")
	case code == errorcode.KDC_ERR_CLIENT_REVOKED:
		return errors.New("the KDC has locked or disabled this principal")
	case code == errorcode.KDC_ERR_KEY_EXPIRED, code == errorcode.KDC_ERR_NAME_EXP:
		return errors.New("this principal or its password has expired")
	case code == errorcode.KDC_ERR_PREAUTH_FAILED, libraryErr.RootCause == krberror.DecryptingError:
		return errOldKey
	case code == errorcode.KRB_AP_ERR_SKEW:
		return errors.New("the clocks of this host and of the KDC are too far apart")
	case code == errorcode.KDC_ERR_ETYPE_NOSUPP:
		return fmt.Errorf("the KDC has no suitable key for %s. RC4 and DES are not supported: give it AES keys", subject)
	case errors.Is(err, errNoKDC):
		return fmt.Errorf("%w for the realm %s: %s", errNoKDC, subject.Realm, c.describeKDCs(subject.Realm))
	}
	return fmt.Errorf("no ticket for %s: %w", subject, err)
}

func (c *Config) describeKDCs(realm string) string {
	if listed := c.listedKDCs(realm); len(listed) > 0 {
		return "tried " + strings.Join(listed, ", ") + " from " + c.fileNames
	}
	return c.fileNames + " names none. Add the realm there, or set KRB5_CONFIG to a file that has it"
}
