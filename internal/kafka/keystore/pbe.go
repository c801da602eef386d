package keystore

import (
	"bytes"
	"crypto"
	"crypto/cipher"
	"crypto/des"
	"crypto/md5"
	"crypto/sha1"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/binary"
	"fmt"
	"slices"
	"unicode/utf16"

	"github.com/youmark/pkcs8"
)

// The schemes by which a key in PKCS 8 is encrypted. The first is OpenSSL's default. Kafka on
// Java 17 reads only the others, which no library has.
const (
	pbes2       = "1.2.840.113549.1.5.13"
	pbeSHA13DES = "1.2.840.113549.1.12.1.3"
	pbeMD5DES   = "1.2.840.113549.1.5.3"
)

// maxIterations keeps a damaged key from taking minutes.
const maxIterations = 5_000_000

// decryptKey reads an EncryptedPrivateKeyInfo. RFC 5208, section 6.
func decryptKey(der []byte, password string) (crypto.PrivateKey, error) {
	var info struct {
		Scheme pkix.AlgorithmIdentifier
		Data   []byte
	}
	if _, err := asn1.Unmarshal(der, &info); err != nil || len(info.Data) == 0 || len(info.Data)%des.BlockSize != 0 {
		return nil, errKeyType
	}
	var newCipher func(password string, salt []byte, iterations int) (cipher.Block, []byte, error)
	switch scheme := info.Scheme.Algorithm.String(); scheme {
	case pbes2:
		key, _, err := pkcs8.ParsePrivateKey(der, []byte(password))
		if err != nil {
			return nil, ErrKeyPassword
		}
		return key, nil
	case pbeSHA13DES:
		newCipher = newSHA13DES
	case pbeMD5DES:
		newCipher = newMD5DES
	default:
		return nil, fmt.Errorf("the key's encryption (%s) is not supported. Convert it: openssl pkcs8 -topk8 -in FILE -out NEW.pem", scheme)
	}
	var params struct {
		Salt       []byte
		Iterations int
	}
	if _, err := asn1.Unmarshal(info.Scheme.Parameters.FullBytes, &params); err != nil || params.Iterations < 1 || params.Iterations > maxIterations {
		return nil, errKeyType
	}
	block, iv, err := newCipher(password, params.Salt, params.Iterations)
	if err != nil {
		return nil, err
	}
	plain := make([]byte, len(info.Data))
	cipher.NewCBCDecrypter(block, iv).CryptBlocks(plain, info.Data)
	key, err := x509.ParsePKCS8PrivateKey(plain) // it ignores the padding
	if err != nil {
		return nil, ErrKeyPassword
	}
	return key, nil
}

// newMD5DES is PBES1. RFC 8018, section 6.1.
func newMD5DES(password string, salt []byte, iterations int) (cipher.Block, []byte, error) {
	sum := md5.Sum(slices.Concat([]byte(password), salt))
	for range iterations - 1 {
		sum = md5.Sum(sum[:])
	}
	block, err := des.NewCipher(sum[:des.BlockSize])
	return block, sum[des.BlockSize:], err
}

func newSHA13DES(password string, salt []byte, iterations int) (cipher.Block, []byte, error) {
	const forKey, forIV = 1, 2
	var bmp []byte
	for _, unit := range utf16.Encode([]rune(password + "\x00")) {
		bmp = binary.BigEndian.AppendUint16(bmp, unit)
	}
	block, err := des.NewTripleDESCipher(derivePKCS12(forKey, bmp, salt, iterations, 3*des.BlockSize))
	return block, derivePKCS12(forIV, bmp, salt, iterations, des.BlockSize), err
}

// derivePKCS12 makes size bytes of a password, with SHA-1. RFC 7292, appendix B.2.
func derivePKCS12(purpose byte, password, salt []byte, iterations, size int) []byte {
	const width = sha1.BlockSize
	wholeBlocks := func(b []byte) []byte { return bytes.Repeat(b, width)[:(len(b)+width-1)/width*width] }
	input := slices.Concat(wholeBlocks(salt), wholeBlocks(password))
	var out []byte
	for len(out) < size {
		sum := sha1.Sum(slices.Concat(wholeBlocks([]byte{purpose}), input))
		for range iterations - 1 {
			sum = sha1.Sum(sum[:])
		}
		out = append(out, sum[:]...)
		addend := wholeBlocks(sum[:])
		for block := range slices.Chunk(input, width) {
			carry := 1
			for i := width - 1; i >= 0; i-- {
				carry += int(block[i]) + int(addend[i])
				block[i], carry = byte(carry), carry>>8
			}
		}
	}
	return out[:size]
}
