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

// An Acceptor is the server side of a single GSSAPI authentication. It handles the client's
// messages in this order (RFC 4752, section 3.2):
//
//  1. verifyTicket checks the client's ticket. If the client asks for mutual authentication, the
//     response proves the server's identity, and the client sends an empty message to continue.
//  2. offerLayers responds with the signed offer to use no security layer. Without mutual
//     authentication, this is already the response to the ticket.
//  3. checkChosenLayer verifies the client's signed choice, which completes the authentication.
type Acceptor struct {
	login Login
	next  func(message []byte) (response []byte, done bool, err error) // the step for the next message

	// verifyTicket sets these.
	client  Principal
	context securityContext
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

// verifyTicket checks the AP-REQ in the client's first message against the keytab, and takes the
// client's name and the session key from it.
func (a *Acceptor) verifyTicket(token []byte) (response []byte, done bool, err error) {
	keys, err := a.login.readKeytab()
	if err != nil {
		return nil, false, err
	}

	var request messages.APReq
	message, ok := decodeContextToken(apRequestID, token)
	if !ok || catchPanic(func() error { return request.Unmarshal(message) }) != nil {
		return nil, false, errors.New("the first message is not a Kerberos ticket")
	}

	valid := false
	err = catchPanic(func() (err error) {
		matchKeyVersion(&request.Ticket, keys)
		valid, _, err = service.VerifyAPREQ(&request, service.NewSettings(keys, service.DecodePAC(false)))
		return err
	})
	if !valid {
		target := Principal{Name: request.Ticket.SName.PrincipalNameString(), Realm: request.Ticket.Realm}
		return nil, false, fmt.Errorf("the client's ticket for %s is not valid for %s: %v", target, a.login, err)
	}

	// The client's name must come from the ticket, which the KDC wrote. gokrb5 would take the realm
	// from the authenticator, which the client writes.
	ticketPart := &request.Ticket.DecryptedEncPart
	a.client = Principal{Name: ticketPart.CName.PrincipalNameString(), Realm: ticketPart.CRealm}

	// A subkey that the client has chosen replaces the ticket's session key.
	authenticator := &request.Authenticator
	a.context = securityContext{key: ticketPart.Key, sequence: uint64(uint32(authenticator.SeqNumber))}
	if len(authenticator.SubKey.KeyValue) > 0 {
		a.context.key = authenticator.SubKey
	}
	if !slices.Contains(aesKeyTypes, a.context.key.KeyType) {
		return nil, false, fmt.Errorf("%s uses RC4 or DES, which are not supported: give the principals AES keys", a.client)
	}

	wantsMutual := request.APOptions.At(flags.APOptionMutualRequired) != 0
	if !wantsMutual {
		return a.offerLayers(nil)
	}
	a.next = a.offerLayers
	response, err = mutualReply(authenticator, ticketPart.Key)
	return response, false, err
}

// matchKeyVersion finds the keytab entry that decrypts t, and gives t that entry's key version.
// gokrb5 looks keys up by version, but the keytab may number a key differently than the KDC does.
func matchKeyVersion(t *messages.Ticket, keys *keytab.Keytab) {
	for _, e := range keys.Entries {
		isCandidate := e.Key.KeyType == t.EncPart.EType && slices.Equal(e.Principal.Components, t.SName.NameString)
		if isCandidate && t.Decrypt(e.Key) == nil {
			t.EncPart.KVNO = int(e.KVNO)
			return
		}
	}
}

func (a *Acceptor) offerLayers([]byte) (response []byte, done bool, err error) {
	a.next = a.checkChosenLayer
	response, err = a.context.wrap(noSecurityLayer, serverSender)
	return response, false, err
}

// checkChosenLayer verifies that the client has chosen no security layer. It ignores the
// authorization ID that may follow the choice, because the ticket alone says who the client is.
func (a *Acceptor) checkChosenLayer(token []byte) (response []byte, done bool, err error) {
	choice, err := a.context.unwrap(token, clientSender)
	if err != nil {
		return nil, false, err
	}
	if len(choice) < len(noSecurityLayer) || choice[0] != noLayerBit {
		return nil, false, errors.New("the client has chosen a security layer that was not offered")
	}
	return nil, true, nil
}

// mutualReply returns an AP-REP, which proves the server's identity by encrypting the timestamp of
// the client's authenticator. librdkafka asks for it, and gokrb5 can't encode it.
// See RFC 4120, section 5.5.2.
func mutualReply(authenticator *types.Authenticator, sessionKey types.EncryptionKey) ([]byte, error) {
	part := struct {
		CTime     time.Time `asn1:"generalized,explicit,tag:0"`
		Cusec     int       `asn1:"explicit,tag:1"`
		SeqNumber int64     `asn1:"explicit,tag:3"`
	}{authenticator.CTime, authenticator.Cusec, authenticator.SeqNumber}
	plaintext, err := marshalWithApplicationTag(part, asnAppTag.EncAPRepPart)
	if err != nil {
		return nil, err
	}
	encrypted, err := crypto.GetEncryptedData(plaintext, sessionKey, keyusage.AP_REP_ENCPART, anyVersion)
	if err != nil {
		return nil, err
	}

	reply := messages.APRep{PVNO: iana.PVNO, MsgType: msgtype.KRB_AP_REP, EncPart: encrypted}
	encoded, err := marshalWithApplicationTag(reply, asnAppTag.APREP)
	if err != nil {
		return nil, err
	}
	return encodeContextToken(apReplyID, encoded)
}

func marshalWithApplicationTag(value any, tag int) ([]byte, error) {
	return asn1.MarshalWithParams(value, fmt.Sprintf("application,explicit,tag:%d", tag))
}
