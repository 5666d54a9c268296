;; The inner loop of protocol/src/codec/crc32c-folding.ts, which explains the method.
(module
  (memory (export "memory") 3)

  ;; XORs five earlier bytes into each byte of [at, end), 16 at a time. They are at `history` plus
  ;; twice the lower exponents of x^209 + x^144 + x^54 + x^39 + x^14 + 1.
  (func (export "fold") (param $at i32) (param $end i32) (param $history i32) (result i32)
    (loop $next
      (v128.store (local.get $at)
        (v128.xor
          (v128.xor
            (v128.xor (v128.load (local.get $at)) (v128.load (local.get $history)))
            (v128.xor
              (v128.load offset=28 (local.get $history))
              (v128.load offset=78 (local.get $history))))
          (v128.xor
            (v128.load offset=108 (local.get $history))
            (v128.load offset=288 (local.get $history)))))
      (local.set $history (i32.add (local.get $history) (i32.const 16)))
      (local.set $at (i32.add (local.get $at) (i32.const 16)))
      (br_if $next (i32.lt_u (local.get $at) (local.get $end))))
    (local.get $at)))
