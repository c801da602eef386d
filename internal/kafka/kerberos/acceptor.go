package kerberos

import (
	"encoding/asn1"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jcmturner/gokrb5/v8/crypto"
	"github.com/jcmturner/gokrb5/v8/iana"
	"github.com/jcmturner/gokrb5/v8/iana/asnAppTag"
	"github.com/jcmturner/gokrb5/v8/iana/flags"
	"github.com/jcmturner/gokrb5/v8/iana/keyusage"
	"github.com/jcmturner/gokrb5/v8/iana/msgtype"
	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/service"
	"github.com/jcmturner/gokrb5/v8/types"
)

// CanAccept checks that l can be used by a server, which must decrypt clients' tickets. This
// requires a readable keytab that contains the principal's keys.
func (l Login) CanAccept() error {
	if !l.UseKeytab {
		return errors.New("a listener needs the keytab of its service: a ticket cache is not enough")
	}
	_, err := l.readKeytab()
	return err
}

// An Acceptor is the server side of a single GSSAPI authentication.
type Acceptor struct {
	login   Login
	client  Principal
	context securityContext
	next    func(message []byte) (answer []byte, done bool, err error)
}

// Accept returns a new Acceptor that is ready for a client's first message.
func (l Login) Accept() *Acceptor {
	a := &Acceptor{login: l}
	a.next = a.verifyTicket
	return a
}

// Next processes a client message and returns the response. Once done is true, the client is
// authenticated and Client returns its principal.
func (a *Acceptor) Next(message []byte) (answer []byte, done bool, err error) { return a.next(message) }

// Client returns the authenticated client's principal. It is valid only after Next has reported done.
func (a *Acceptor) Client() Principal { return a.client }

func (a *Acceptor) verifyTicket(token []byte) ([]byte, bool, error) {
	keys, err := a.login.readKeytab()
	if err != nil {
		return nil, false, err
	}
	var request messages.APReq
	if message, ok := unframe(apRequestID, token); !ok || catchPanic(func() error { return request.Unmarshal(message) }) != nil {
		return nil, false, errors.New("the first message is not a Kerberos ticket")
	}
	valid := false
	err = catchPanic(func() (err error) {
		matchKeyVersion(&request.Ticket, keys)
		valid, _, err = service.VerifyAPREQ(&request, service.NewSettings(keys, service.DecodePAC(false)))
		return err
	})
	if !valid {
		wanted := Principal{request.Ticket.SName.PrincipalNameString(), request.Ticket.Realm}
		return nil, false, fmt.Errorf("the client's ticket for %s is not valid for %s: %v", wanted, a.login, err)
	}
	// The name is the ticket's. gokrb5 would take the realm from the authenticator, which the client writes.
	granted, proof := &request.Ticket.DecryptedEncPart, &request.Authenticator
	a.client = Principal{granted.CName.PrincipalNameString(), granted.CRealm}
	a.context = securityContext{granted.Key, uint64(uint32(proof.SeqNumber))}
	if len(proof.SubKey.KeyValue) > 0 {
		a.context.key = proof.SubKey
	}
	if !slices.Contains(aesKeyTypes, a.context.key.KeyType) {
		return nil, false, fmt.Errorf("%s uses RC4 or DES, which are not supported: give the principals AES keys", a.client)
	}
	if request.APOptions.At(flags.APOptionMutualRequired) == 0 {
		return a.offerLayers(nil)
	}
	a.next = a.offerLayers
	reply, err := mutualReply(proof, granted.Key)
	return reply, false, err
}

// matchKeyVersion gives a ticket the version that its key has in the keytab, which need not be the KDC's.
func matchKeyVersion(t *messages.Ticket, keys *keytab.Keytab) {
	for _, e := range keys.Entries {
		if e.Key.KeyType == t.EncPart.EType && slices.Equal(e.Principal.Components, t.SName.NameString) && t.Decrypt(e.Key) == nil {
			t.EncPart.KVNO = int(e.KVNO)
			return
		}
	}
}

func (a *Acceptor) offerLayers([]byte) ([]byte, bool, error) {
	a.next = a.checkChosenLayer
	token, err := a.context.wrap(noSecurityLayer, acceptor)
	return token, false, err
}

// checkChosenLayer ignores the name that the client may ask to act as: it is who its ticket says.
func (a *Acceptor) checkChosenLayer(token []byte) ([]byte, bool, error) {
	choice, err := a.context.unwrap(token, initiator)
	if err != nil {
		return nil, false, err
	}
	if len(choice) < len(noSecurityLayer) || choice[0] != noSecurityLayer[0] {
		return nil, false, errors.New("the client has chosen a security layer that was not offered")
	}
	return nil, true, nil
}

// mutualReply is an AP-REP, which librdkafka asks for and gokrb5 can't encode. RFC 4120, section 5.5.2.
func mutualReply(proof *types.Authenticator, sessionKey types.EncryptionKey) ([]byte, error) {
	application := func(tag int) string { return fmt.Sprintf("application,explicit,tag:%d", tag) }
	part, err := asn1.MarshalWithParams(struct {
		CTime     time.Time `asn1:"generalized,explicit,tag:0"`
		Cusec     int       `asn1:"explicit,tag:1"`
		SeqNumber int64     `asn1:"explicit,tag:3"`
	}{proof.CTime, proof.Cusec, proof.SeqNumber}, application(asnAppTag.EncAPRepPart))
	if err != nil {
		return nil, err
	}
	encrypted, err := crypto.GetEncryptedData(part, sessionKey, keyusage.AP_REP_ENCPART, 0)
	if err != nil {
		return nil, err
	}
	reply, err := asn1.MarshalWithParams(messages.APRep{PVNO: iana.PVNO, MsgType: msgtype.KRB_AP_REP, EncPart: encrypted}, application(asnAppTag.APREP))
	if err != nil {
		return nil, err
	}
	return frame(apReplyID, reply)
}
