package kerberos

import (
	"bytes"
	"context"
	"encoding/asn1"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/jcmturner/gokrb5/v8/crypto"
	"github.com/jcmturner/gokrb5/v8/gssapi"
	"github.com/jcmturner/gokrb5/v8/iana/chksumtype"
	"github.com/jcmturner/gokrb5/v8/iana/keyusage"
	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/types"
)

// An Initiator is the client side of a single GSSAPI authentication. The caller sends the message
// in First to the server. It then passes the server's response to Second and sends back the result.
type Initiator struct {
	First   []byte
	Service Principal // the service that the ticket is for

	context securityContext
}

// Begin obtains a ticket for s and returns an Initiator that authenticates with it. It doesn't
// request mutual authentication, because the server's response to Initiator.First already proves
// that the server has the service's key.
func (c *Client) Begin(ctx context.Context, s Service) (*Initiator, error) {
	t, err := c.ticketFor(ctx, s)
	if err != nil {
		return nil, err
	}
	return newInitiator(t)
}

// newInitiator returns an Initiator whose first message is an AP-REQ. That holds the ticket, and an
// authenticator with which the client proves that it has the ticket's session key.
func newInitiator(t *ticket) (*Initiator, error) {
	authenticator, err := types.NewAuthenticator(t.client.Realm, t.client.wireName())
	if err != nil {
		return nil, err
	}
	authenticator.Cksum = types.Checksum{
		CksumType: chksumtype.GSSAPI,
		Checksum:  authenticatorChecksum(gssapi.ContextFlagInteg | gssapi.ContextFlagConf),
	}

	request, err := messages.NewAPReq(t.Ticket, t.key, authenticator)
	if err != nil {
		return nil, err
	}
	encoded, err := request.Marshal()
	if err != nil {
		return nil, err
	}

	first, err := encodeContextToken(apRequestID, encoded)
	return &Initiator{
		First:   first,
		Service: Principal{Name: t.SName.PrincipalNameString(), Realm: t.Realm},
		context: securityContext{key: t.key, sequence: uint64(authenticator.SeqNumber)},
	}, err
}

// Second verifies the server's offer of security layers and returns the client's reply, which
// selects no layer. It returns an error if the server requires one.
func (i *Initiator) Second(offer []byte) ([]byte, error) {
	layers, err := i.context.unwrap(offer, serverSender)
	switch {
	case err != nil:
		return nil, errors.New("the server's answer is not signed with the key of " + i.Service.String())
	case len(layers) != len(noSecurityLayer) || layers[0]&noLayerBit == 0:
		return nil, errors.New("the server wants SASL to sign or encrypt the connection, which is not supported: use TLS for that")
	}
	return i.context.wrap(noSecurityLayer, clientSender)
}

// noSecurityLayer is both the offer and the choice to leave the connection unprotected. Its first
// byte is a bit mask of layers, and the other three are the largest message size for a layer.
// See RFC 4752, section 3.3.
var noSecurityLayer = []byte{noLayerBit, 0, 0, 0}

const noLayerBit = 1

// authenticatorChecksum returns an authenticator's checksum field, which GSSAPI uses for the channel
// bindings and the context flags. The bindings are left zero. See RFC 4121, section 4.1.1.
func authenticatorChecksum(flags uint32) []byte {
	const bindingsSize = 16
	field := binary.LittleEndian.AppendUint32(nil, bindingsSize)
	field = append(field, make([]byte, bindingsSize)...)
	return binary.LittleEndian.AppendUint32(field, flags)
}

// A context token consists of the OID of Kerberos, one of these IDs and a Kerberos message.
// See RFC 4121, section 4.1.
var (
	kerberosOID = []byte{0x06, 0x09, 0x2a, 0x86, 0x48, 0x86, 0xf7, 0x12, 0x01, 0x02, 0x02}
	apRequestID = []byte{1, 0}
	apReplyID   = []byte{2, 0}
)

// encodeContextToken encodes a message as a context token.
func encodeContextToken(id, message []byte) ([]byte, error) {
	content := slices.Concat(kerberosOID, id, message)
	return asn1.Marshal(asn1.RawValue{Class: asn1.ClassApplication, IsCompound: true, Bytes: content})
}

// decodeContextToken returns the message in a context token, or false if it is not a token with the given ID.
func decodeContextToken(id, token []byte) (message []byte, ok bool) {
	var outer asn1.RawValue
	if _, err := asn1.Unmarshal(token, &outer); err != nil {
		return nil, false
	}
	return bytes.CutPrefix(outer.Bytes, slices.Concat(kerberosOID, id))
}

// A securityContext signs and verifies the single message that each side sends after the ticket is accepted.
type securityContext struct {
	key      types.EncryptionKey
	sequence uint64 // both sides begin with the number in the authenticator
}

// A sender holds the wrap token flags and key usage number for one side of a GSSAPI exchange.
type sender struct {
	flags byte
	usage uint32
}

var (
	clientSender = sender{usage: keyusage.GSSAPI_INITIATOR_SEAL}
	serverSender = sender{flags: sentByAcceptorFlag, usage: keyusage.GSSAPI_ACCEPTOR_SEAL}
)

const sentByAcceptorFlag = 1

// wrap returns a wrap token, which holds the payload and its signature.
func (c securityContext) wrap(payload []byte, from sender) ([]byte, error) {
	keyType, err := crypto.GetEtype(c.key.KeyType)
	if err != nil {
		return nil, err
	}

	checksumBytes := uint16(keyType.GetHMACBitLength() / 8)
	token := gssapi.WrapToken{Flags: from.flags, EC: checksumBytes, SndSeqNum: c.sequence, Payload: payload}
	if err := token.SetCheckSum(c.key, from.usage); err != nil {
		return nil, err
	}
	return token.Marshal()
}

// unwrap verifies a wrap token's signature and returns its payload.
func (c securityContext) unwrap(data []byte, from sender) ([]byte, error) {
	var token gssapi.WrapToken
	if err := token.Unmarshal(data, from == serverSender); err != nil {
		return nil, err
	}

	// Windows rotates the bytes after the header to the right, by the count in RRC. Rotate them back,
	// and split them into payload and checksum again. See RFC 4121, section 4.2.5.
	body := data[gssapi.HdrLen:]
	if token.RRC != 0 && len(body) > 0 {
		rotation := int(token.RRC) % len(body)
		body = slices.Concat(body[rotation:], body[:rotation])
		payloadSize := len(token.Payload)
		token.Payload = body[:payloadSize]
		token.CheckSum = body[payloadSize:]
	}

	if ok, _ := token.Verify(c.key, from.usage); !ok {
		return nil, errors.New("the token has a wrong signature")
	}
	return token.Payload, nil
}
