# A boot sector that counts in sector 1 of its disk, once a second. It goes on from the count that it finds there.
# The sector holds three 32-bit numbers: the count, the failed writes, and the boots.
.code16
.globl _start
_start:
    xor %ax, %ax
    mov %ax, %ds
    mov %ax, %es
    mov $0x201, %ax             # read one sector
    call disk
    incl 0x8008

    # The BIOS's 18 Hz timer costs 4 % of a core below User Mode Linux, so the clock chip ticks instead, at 2 Hz.
    cli
    mov $0x30, %al              # the timer fires only once more
    out %al, $0x43
    out %al, $0x40
    out %al, $0x40
    movl $tick, 0x1c0           # vector of IRQ 8
    mov $0x2f0a, %ax            # register A: 2 Hz
    call clock
    mov $0x420b, %ax            # register B: periodic interrupt
    call clock
    sti

count:
    incl 0x8000
    mov $0x301, %ax             # write one sector
    call disk
    adcl $0, 0x8004
    hlt
    hlt
    jmp count

disk:
    mov $2, %cx
    mov $0x80, %dx
    mov $0x8000, %bx
    int $0x13
    ret

clock:
    out %al, $0x70
    mov %ah, %al
    out %al, $0x71
    ret

tick:
    push %ax
    mov $0xc, %al               # reading register C acknowledges the tick
    out %al, $0x70
    in $0x71, %al
    mov $0x20, %al              # end of interrupt, to both controllers
    out %al, $0xa0
    out %al, $0x20
    pop %ax
    iret

.org 510
.word 0xaa55
