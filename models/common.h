/* How the models plant a defect and check a property. See docs/design/models.md. */

/* -DDEFECT=name plants one of the defects that the model lists. */
#ifndef DEFECT
#define DEFECT none
#endif
#define planted(defect) (DEFECT == defect)

/* Each property is a variable, so that a failed assertion has a name. -DONLY=name ignores the other properties. */
#ifdef ONLY
#define check(property, condition) property = (condition); assert(ONLY); property = true
#else
#define check(property, condition) property = (condition); assert(property)
#endif

#define Min(x, y) ((x) < (y) -> (x) : (y))
#define Max(x, y) ((x) > (y) -> (x) : (y))
