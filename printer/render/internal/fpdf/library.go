// Package fpdf prepares the pages of a PDF for paper and renders them. It supplies what PDFium leaves out: the values of form
// fields, and letters that are missing from a substitute font.
//
// It calls PDFium's C API in the WebAssembly module directly. The wrappers of go-pdfium keep a handle for every page object that
// they have ever returned, so a walk over the objects of a long document would use up the renderer's memory.
//
// The package depends on the layout of PDFium's private objects (offsets.go), which makes each upgrade of PDFium costly. Fix its
// bugs, but add no features and no offsets. Use PDFium's public API for new work.
//
// All documents of one PDFium are for one goroutine.
package fpdf

import (
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"unicode/utf16"

	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental/table"

	"printq/printer/render/internal/substitute"
)

// A library is a running PDFium. After a call has failed, all others do nothing and return 0.
type library struct {
	instance  reflect.Value
	memory    memory
	functions map[string]function
	stack     [12]uint64
	out       handle   // room for the results of a call
	read      []vertex // the result of vertices
	err       error
	setter    *substitute.Setter
}

type (
	memory interface {
		Read(offset, size uint32) ([]byte, bool)
	}
	function interface {
		CallWithStack(ctx context.Context, stack []uint64) error
	}
)

// A handle is an address in PDFium's memory, or another value of 32 bits.
type handle = uint32

const outSize = 2 * (maxName + 1)

// Open takes what GetImplementation of go-pdfium returns, and the reference of a document that is open there. The result must be
// closed before that document. The implementation's type is internal to go-pdfium, so Open and function use reflection.
func Open(implementation, reference any) *Document {
	l := &library{instance: reflect.ValueOf(implementation), functions: map[string]function{}, setter: substitute.NewSetter()}
	l.memory = memoryOf(implementation)
	l.out = l.allocate(outSize)
	opened := l.instance.Elem().FieldByName("documentRefs").MapIndex(reflect.ValueOf(reference))
	document := handle(opened.Elem().FieldByName("handle").Elem().Uint())
	return &Document{library: l, document: document, byPage: map[int]*notes{}, intact: map[handle]bool{}, intactGlyphs: map[fontCode]bool{}, used: map[scoped]bool{}}
}

func memoryOf(implementation any) memory {
	return reflect.ValueOf(implementation).Elem().FieldByName("Module").MethodByName("Memory").Call(nil)[0].Interface().(memory)
}

func (l *library) function(name string) function {
	f := l.functions[name]
	if f == nil {
		f = l.instance.MethodByName("Fn").Call([]reflect.Value{reflect.ValueOf(name)})[0].Interface().(function)
		l.functions[name] = f
	}
	return f
}

func (l *library) call(name string, args ...handle) handle {
	for i, a := range args {
		l.stack[i] = uint64(a)
	}
	return l.run(name)
}

// virtual calls a virtual method of a C++ object. results is the number of return values, 0 or 1. args must include the object itself.
func (l *library) virtual(object, method handle, results int, args ...handle) handle {
	index := l.peek(l.peek(object) + method)
	name := strconv.Itoa(int(index))
	if l.functions[name] == nil && l.err == nil {
		private := l.instance.Elem().FieldByName("Module").Elem().FieldByName("mod").Elem()
		module := reflect.NewAt(private.Type().Elem(), private.UnsafePointer()).Interface().(api.Module)
		words := slices.Repeat([]api.ValueType{api.ValueTypeI32}, len(args))
		l.functions[name] = table.LookupFunction(module, 0, index, words, words[:results])
	}
	return l.call(name, args...)
}

// run calls a function whose arguments are on the stack.
func (l *library) run(name string) handle {
	if l.err != nil {
		return 0
	}
	if err := l.function(name).CallWithStack(context.Background(), l.stack[:]); err != nil {
		l.err = fmt.Errorf("%s: %w", name, err)
		return 0
	}
	return handle(l.stack[0])
}

// count calls a function that returns a number of things, or -1.
func (l *library) count(name string, args ...handle) handle {
	return handle(max(0, int32(l.call(name, args...))))
}

// into calls a function whose last n parameters point to results of 32 bits. These are then read with word or float, and are 0
// if the function has none.
func (l *library) into(n handle, name string, args ...handle) bool {
	clear(l.bytes(l.out, 4*n))
	all := append(make([]handle, 0, len(l.stack)), args...)
	for i := range n {
		all = append(all, l.out+4*i)
	}
	return l.call(name, all...) != 0
}

// scalar calls a function whose last parameter points to a float. It returns that, or 0.
func (l *library) scalar(name string, args ...handle) float64 {
	l.into(1, name, args...)
	return l.float(0)
}

func (l *library) word(i handle) handle   { return binary.LittleEndian.Uint32(l.bytes(l.out+4*i, 4)) }
func (l *library) float(i handle) float64 { return float64(math.Float32frombits(l.word(i))) }

func (l *library) double(i handle) float64 {
	return math.Float64frombits(binary.LittleEndian.Uint64(l.bytes(l.out+8*i, 8)))
}

// bytes returns a part of PDFium's memory, which may move with the next call.
func (l *library) bytes(at, size handle) []byte {
	b, _ := l.memory.Read(at, size)
	return b
}

func (l *library) allocate(size handle) handle {
	at := l.call("malloc", size)
	if at == 0 && l.err == nil {
		l.err = errMemory
	}
	return at
}

// floats passes a struct of floats to the next call.
func (l *library) floats(values ...float64) handle {
	for i, v := range values {
		binary.LittleEndian.PutUint32(l.bytes(l.out, outSize)[4*i:], math.Float32bits(float32(v)))
	}
	return l.out
}

// key passes the key of a dictionary. It is valid until the next one is passed.
func (l *library) key(key string) handle {
	copy(l.bytes(l.out+outSize/2, outSize/2), key+"\x00")
	return l.out + outSize/2
}

// name calls a function that writes a short C string to a buffer.
func (l *library) name(name string, of handle) string {
	if n := l.call(name, of, l.out, outSize); 0 < n && n <= outSize {
		return string(l.bytes(l.out, n-1))
	}
	return ""
}

// maxString is the length of the longest string that is read, in bytes. A longer one counts as empty.
const maxString = 1 << 20

// getString calls a function that writes UTF-16 to a buffer.
func (l *library) getString(name string, args ...handle) string {
	size := l.call(name, append(args, 0, 0)...)
	if size <= 2 || size > maxString {
		return ""
	}
	at := l.allocate(size)
	defer l.call("free", at)
	l.call(name, append(args, at, size)...)
	units := make([]uint16, size/2-1)
	_, _ = binary.Decode(l.bytes(at, size), binary.LittleEndian, units) // it is long enough
	return string(utf16.Decode(units))
}

// setString calls a function whose last parameter is a string in UTF-16.
func (l *library) setString(value, name string, args ...handle) {
	units := utf16.Encode([]rune(value + "\x00"))
	size := handle(2 * len(units))
	if at := l.allocate(size); at != 0 {
		_, _ = binary.Encode(l.bytes(at, size), binary.LittleEndian, units) // it is long enough
		l.call(name, append(args, at)...)
		l.call("free", at)
	}
}
